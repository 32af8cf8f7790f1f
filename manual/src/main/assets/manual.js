// Theme, menu and code blocks. The scripts are not modules, which browsers refuse to load from the file system.
'use strict';
{
  const systemIsDark = matchMedia('(prefers-color-scheme: dark)');

  function consoleTheme() {
    try {
      return localStorage.getItem('larchmq theme');
    } catch {
      return null; // the browser blocks storage
    }
  }

  function applyTheme() {
    document.documentElement.dataset.theme = consoleTheme() ?? (systemIsDark.matches ? 'dark' : 'light');
  }

  function setUpMenu() {
    const menu = document.querySelector('.menu');
    const button = document.querySelector('.menu-button');
    const showCurrent = () => menu.scrollTop = (menu.querySelector('[aria-current]')?.offsetTop ?? 0) - menu.clientHeight * 0.7;
    function setOpen(isOpen) {
      button.setAttribute('aria-expanded', menu.classList.toggle('open', isOpen));
      showCurrent();
    }
    button.addEventListener('click', () => setOpen(!menu.classList.contains('open')));
    // A link within the page loads nothing, so the menu would go on covering its target.
    addEventListener('click', ({target}) => target.closest('a') && menu.classList.contains('open') && setOpen(false));
    addSections(menu.querySelector('[aria-current]'));
    showCurrent();
  }

  /** A window without room for the outline shows the page's sections in the menu. */
  function addSections(current) {
    const sections = Object.assign(document.createElement('div'), {className: 'sections'});
    sections.append(...[...document.querySelectorAll('.outline a:not(.h3)')].map(link => link.cloneNode(true)));
    current?.after(sections);
  }

  /** Of a transcript, only the commands are copied. The clipboard is missing on a plain HTTP site beyond loopback. */
  function addCopyButton(code) {
    if (!navigator.clipboard) return;
    const commands = code.textContent.startsWith('$ ') && code.textContent.match(/(?<=^\$ )(.*\\\n)*.*/gm);
    const button = Object.assign(document.createElement('button'), {className: 'copy', textContent: 'Copy'});
    button.addEventListener('click', async () => {
      button.textContent = await navigator.clipboard.writeText(commands ? commands.join('\n') : code.textContent.trimEnd())
        .then(() => 'Copied', () => 'Not copied');
      setTimeout(() => button.textContent = 'Copy', 2000);
    });
    const frame = Object.assign(document.createElement('div'), {className: 'code'});
    code.parentElement.replaceWith(frame);
    frame.append(code.parentElement, button);
  }

  function highlight(code) {
    if (!code.className && code.textContent.startsWith('$ ')) code.className = 'language-console';
    if (hljs.getLanguage(code.className.replace('language-', ''))) hljs.highlightElement(code);
  }

  /** A narrow window shows the cells of a wide look-up table below each other, so each needs its column's heading. */
  function labelCells(table) {
    const headings = [...table.querySelectorAll('th')].map(heading => heading.textContent);
    if (headings.length < 3 || !table.querySelector('[id^=ref-]')) return;
    table.classList.add('stacked');
    for (const cell of table.querySelectorAll('td')) cell.dataset.label = headings[cell.cellIndex];
  }

  applyTheme();
  systemIsDark.addEventListener('change', applyTheme);
  addEventListener('DOMContentLoaded', () => {
    setUpMenu();
    document.querySelectorAll('table').forEach(labelCells);
    document.querySelectorAll('pre code').forEach(highlight);
    document.querySelectorAll('pre code').forEach(addCopyButton);
  });
}
