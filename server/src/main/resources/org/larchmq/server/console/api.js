// Calls /api/v1, and keeps what all pages share: the login, and the notice after a change.
import {useEffect, useState} from 'preact/hooks';

const REFRESH_MILLIS = 3000;
const PATIENCE_MILLIS = 30000;
const MAX_SEARCH_REQUESTS = 10;
// Several brokers may stand behind one proxy, each below a path of its own.
const TOKEN = `larchmq token ${location.pathname}`;
const VERSION = document.querySelector('meta[name=larchmq-console]').content;
const UNREACHABLE = {message: 'the broker is not responding', remedy: 'check that it is running and reachable'};

export const shared = {token: sessionStorage.getItem(TOKEN), me: null, permitted: [], loginProblem: null, outdated: false, notice: '', noticeTone: 'ok', changes: 0};
let redraw = () => {};

export function share(changed) {
  Object.assign(shared, changed);
  redraw();
}

/** Reloads everything on the page. */
export const refresh = () => share({changes: shared.changes + 1});

/** Draws the calling component again whenever something shared changes. For the root only. */
export function useShared() {
  const [, setDrawn] = useState(0);
  redraw = () => setDrawn(drawn => drawn + 1);
}

/** Whether the user's role, or a permission on the destination of this page, allows an operation. The broker checks again. */
export const may = operation => shared.me.operations.includes(operation) || shared.permitted.includes(operation);

/** Leaves out the parameters that are not filled in. */
export const given = values => Object.fromEntries(Object.entries(values).filter(([, value]) => value !== '' && value != null));

async function request(path, options) {
  const token = shared.token;
  let response, answer;
  try {
    response = await fetch(`api/v1/${path}`, {
      ...options,
      headers: given({'Authorization': token && `Bearer ${token}`, 'Content-Type': options && 'application/json'}),
      signal: AbortSignal.timeout(PATIENCE_MILLIS),
    });
    answer = await response.json();
  } catch {
    throw UNREACHABLE;
  }
  if (!shared.outdated && (response.headers.get('LarchMQ-Console') ?? VERSION) !== VERSION) share({outdated: true});
  if (response.ok) return answer;
  if (response.status === 401 && token && token === shared.token && path !== 'login') {
    endLogin({message: 'your login has expired, or the broker has restarted', remedy: 'log in again to return to this page'});
  }
  throw answer.remedy ? answer : UNREACHABLE;
}

export function get(operation, values = {}) {
  // An empty client id names the subscription without one; leaving it out would match any.
  const query = new URLSearchParams({
    ...values.subscription && {client: ''},
    ...'originSubscription' in values && {originSubscription: ''},
    ...'originClient' in values && {originClient: ''},
    ...given(values),
  });
  return request(`${operation.replaceAll(' ', '/')}?${query}`);
}

/** Follows the continuations of a bounded scan until a page is full. */
async function search(operation, values) {
  let page = await get(operation, values);
  for (let requests = 1; page.next && page.items.length < values.limit && requests < MAX_SEARCH_REQUESTS; requests++) {
    const more = await get(operation, {...values, after: page.next});
    const items = [...page.items, ...more.items];
    page = {...page, ...more, items, note: items.length > 0 && !more.droppedEvents ? '' : more.note};
  }
  return page;
}

export const post = (operation, values = {}) => request(operation.replaceAll(' ', '/'), {method: 'POST', body: JSON.stringify(values)});

/** Returns whether the login succeeded. */
export async function logIn(credentials) {
  try {
    const {token} = await post('login', credentials);
    sessionStorage.setItem(TOKEN, token);
    share({token, loginProblem: null});
    return true;
  } catch (loginProblem) {
    share({loginProblem});
    return false;
  }
}

export const logOut = () => post('logout').then(() => endLogin(null), endLogin);

function endLogin(loginProblem) {
  sessionStorage.removeItem(TOKEN);
  share({token: null, notice: '', scan: null, loginProblem});
}

/**
 * Loads the answer of an operation: again after each change, and every few seconds while the tab is visible.
 * Contents are not live, since each look at them is audited. Returns {answer, problem}; neither while it loads,
 * or without an operation.
 */
export function useAnswer(operation, values = {}, live = true, read = get) {
  const key = JSON.stringify([operation, values]);
  const [state, setState] = useState({});
  useEffect(() => {
    let timer;
    let wanted = true;
    let followsChange = Boolean(shared.notice); // load once more, when jobs and consumers have reacted
    const later = () => timer = setTimeout(() => document.hidden ? later() : load(), REFRESH_MILLIS);
    async function load() {
      const result = await read(operation, values).then(answer => ({answer}), problem => ({problem}));
      if (!wanted) return;
      const isPassing = result.problem && !(result.problem.status < 500);
      setState(before => ({key, answer: isPassing && before.key === key ? before.answer : undefined, ...result}));
      if (live || isPassing || followsChange) later();
      followsChange = false;
    }
    if (operation) load();
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [key, shared.changes]);
  return state.key === key ? state : {};
}

/** Like useAnswer, but does not make a call that the broker would refuse and audit. */
export const useAllowed = (operation, values, live) => useAnswer(may(operation) && operation, values, live);

export const useSearch = (operation, values) => useAnswer(operation, values, false, search);
