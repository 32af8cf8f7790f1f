// Searches the manual in the browser. The entries are loaded and indexed when the search box is first used.
'use strict';
{
  const MAX_RESULTS = 30;
  const MAX_WORDS = 20;
  const PHRASE_BOOST = 3;
  const EXCERPT_CHARS = 170;
  const root = new URL('..', document.currentScript.src);
  const form = document.querySelector('[role=search]');
  const [input, panel, status, list] = ['input', '.results', '[role=status]', 'ol'].map(selector => form.querySelector(selector));
  let indexing;

  const wordsOf = text => text.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];
  const stemOf = word => lunr.stemmer(new lunr.Token(word)).toString();
  const isRow = entry => entry.address.includes('#ref-');

  function element(tag, properties, ...children) {
    const created = Object.assign(document.createElement(tag), properties);
    created.append(...children);
    return created;
  }

  const load = path => new Promise((onload, onerror) => document.head.append(element('script', {src: new URL(path, root), onload, onerror})));

  /** A page ranks above its sections and those above table rows; a general guide ranks above all other pages. */
  function weightOf(entry) {
    const ofLevel = isRow(entry) ? 0.4 : entry.address.includes('#') ? 1 : 1.8;
    const ofDepth = entry.address.split('/').length > 2 ? 0.8 : 1;
    return ofLevel * ofDepth * ({reference: 0.8, internals: 0.5, project: 0.4}[entry.address.split('/')[0]] ?? 1);
  }

  async function buildIndex() {
    await Promise.all([load('assets/lunr/lunr.min.js'), load('assets/search-entries.js')]);
    const builder = new lunr.Builder();
    builder.pipeline.add(lunr.stopWordFilter, lunr.stemmer);
    builder.field('title', {boost: 4});
    builder.field('context');
    builder.field('text');
    for (const [id, entry] of searchEntries.entries()) {
      builder.add({id, title: wordsOf(entry.title), context: wordsOf(entry.context), text: wordsOf(entry.text)}, {boost: weightOf(entry)});
      if (id % 100 === 0) await new Promise(resolve => setTimeout(resolve)); // keeps typing responsive
    }
    return builder.build();
  }

  /** Resolves to null if the files cannot be loaded; the next call tries again. */
  const loadIndex = () => indexing ??= buildIndex().catch(() => indexing = null);

  const hitsOf = (index, term, editDistance = 0) => index.query(query => query.term(term, {usePipeline: false, editDistance}));

  /** The hits of a word. A word that no entry has is taken as the beginning of one. */
  function lookUp(index, word) {
    let hits = hitsOf(index, stemOf(word));
    const completions = hits.length === 0 ? hitsOf(index, `${word}*`) : [];
    // An unfinished word can be longer than its stem, as "subscripti" is.
    for (let cut = 1; hits.length === 0 && cut <= 4 && word.length - cut >= 5 && !/\d/.test(word); cut++) hits = hitsOf(index, word.slice(0, -cut));
    return [...completions, ...hits];
  }

  /** The hits of a word with one typing error, or in British spelling. */
  const guess = (index, word) => /^\p{L}{5,40}$/u.test(word) ? hitsOf(index, stemOf(word.replace(/is(?=e|ing|ation)/, 'iz')), 1) : [];

  /** The entries that have all words, with those first that have them as a phrase. */
  function matchesOf(hitsOfWords, query) {
    const scores = hitsOfWords.map(hits => new Map(hits.map(({ref, score}) => [searchEntries[ref], score])));
    const phrase = ` ${wordsOf(query).join(' ')}`;
    const hasPhrase = entry => scores.length > 1 && ` ${wordsOf(`${entry.title} ${entry.text}`).join(' ')}`.includes(phrase);
    return [...scores[0]?.keys() ?? []]
      .filter(entry => scores.every(each => each.has(entry)))
      .map(entry => ({entry, score: scores.reduce((sum, each) => sum + each.get(entry), 0) * (hasPhrase(entry) ? PHRASE_BOOST : 1)}))
      .sort((one, other) => other.score - one.score)
      .map(({entry}) => entry);
  }

  /** The table rows that define a name. maxDeliveries stands for redelivery.maxDeliveries, and LARCH-3 for LARCH-3-AUTHENTICATION. */
  function definitionsOf(name, isAbbreviated) {
    const defines = ({title, address}) => isAbbreviated ? `.${title.toLowerCase()}-`.includes(`.${name}-`)
      : title.toLowerCase() === name && !/^(internals|project)\//.test(address);
    const authority = entry => (entry.title.length === name.length) + entry.address.startsWith('reference/')
      + 2 * /^reference\/(configuration|client-options|errors|log-messages|operations)\./.test(entry.address);
    return searchEntries.filter(entry => isRow(entry) && defines(entry)).sort((one, other) => authority(other) - authority(one));
  }

  /** The rows of the longest command with which a text begins, so that its arguments do not matter. */
  function definitionsOfCommand(text) {
    const words = text.toLowerCase().split(/\s+/).slice(0, 3);
    const names = words.map((_, cut) => words.slice(0, words.length - cut).join(' '));
    return names.map(name => [`larchmq ${name}`, name].flatMap(title => definitionsOf(title, false))).find(rows => rows.length > 0) ?? [];
  }

  /**
   * The definition of a name such as store.flush, LMQ101 or a command comes first. An ordinary word that is also a name, such as
   * "ordering", has its best match first and its definition second, unless the glossary lists it as another broker's term.
   */
  function find(index, query, words) {
    const known = words.map(word => lookUp(index, word));
    const matches = matchesOf(known.map((hits, position) => hits.length > 0 ? hits : guess(index, words[position])), query);
    const command = query.match(/^(?:\$ )?(?:\S*\/)?larchmq\s+(.+)/)?.[1];
    const isName = /[._\d-]|[a-z][A-Z]/.test(query);
    const definitions = command ? definitionsOfCommand(command) : definitionsOf(query.toLowerCase(), isName);
    const isOrdinary = !command && !isName && words.length === 1 && !definitions[0]?.address.startsWith('glossary.');
    const best = isOrdinary ? matches.slice(0, 1) : [];
    return {
      found: [...new Set([...best, ...definitions.slice(0, 1), ...isName ? definitions : [], ...matches])],
      isGuessed: definitions.length === 0 && known.some(hits => hits.length === 0),
    };
  }

  function excerpt(text, words) {
    const pattern = new RegExp(`\\b((?:${words.flatMap(word => [word, stemOf(word)]).join('|') || '$'})\\w*)`, 'i');
    const start = text.length <= EXCERPT_CHARS ? 0 : text.lastIndexOf(' ', text.search(pattern) - 50) + 1;
    const end = start + EXCERPT_CHARS;
    return `${start > 0 ? '… ' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`
      .split(pattern).map((part, position) => position % 2 ? element('mark', {}, part) : part);
  }

  async function showResults() {
    const query = input.value.trim();
    panel.hidden = !query;
    status.textContent = 'Loading…';
    const index = await loadIndex();
    if (query !== input.value.trim()) return;
    if (!index) {
      status.textContent = 'The search index could not be loaded. Reload the page.';
      return;
    }
    // A pasted log line or exception has times and addresses that no page contains, so only its ID is looked up.
    const sought = query.replace(/\b(LMQ)[ -](?=\d)/i, '$1').match(/\b(LMQ\d{3}|LARCH-\d+)\b/i)?.[0] ?? query;
    const words = wordsOf(sought).filter(word => lunr.stopWordFilter(word)).slice(0, MAX_WORDS);
    const {found, isGuessed} = find(index, sought, words);
    status.textContent = found.length === 0 ? `Nothing matches ${query}. Try ${words.length > 1 ? 'fewer words' : 'another word'}.`
      : `Results for ${query}${isGuessed ? ', with similar words' : ''}`;
    list.replaceChildren(...found.slice(0, MAX_RESULTS).map(({address, title, context, text}) => element('li', {},
      element('a', {href: new URL(address, root)},
        element('strong', {}, title), ' ', element('small', {}, context), element('p', {}, ...excerpt(text, words))))));
    panel.scrollTop = 0;
  }

  function navigate(event) {
    if (event.key === 'Escape') {
      input.focus();
      panel.hidden = true;
    }
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
    if (!step) return;
    event.preventDefault();
    const stops = [input, ...list.querySelectorAll('a')];
    stops[stops.indexOf(document.activeElement) + step]?.focus();
  }

  input.addEventListener('focus', showResults);
  input.addEventListener('input', showResults);
  form.addEventListener('keydown', navigate);
  form.addEventListener('submit', async event => {
    event.preventDefault();
    await showResults();
    list.querySelector('a')?.click();
  });
  addEventListener('click', ({target}) => {
    if (!form.contains(target) || target.closest('a')) panel.hidden = true;
  });
  addEventListener('keydown', event => {
    if (event.key !== '/' || event.target === input) return;
    event.preventDefault();
    input.focus();
  });
}
