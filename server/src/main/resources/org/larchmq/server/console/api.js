// Calls /api/v1, and keeps what all pages share: the login, and the notice after a change.
import {useEffect, useState} from 'preact/hooks';

const REFRESH_MILLIS = 3000;
const PATIENCE_MILLIS = 30000;
// Several brokers may stand behind one proxy, each below a path of its own.
const TOKEN = `larchmq token ${location.pathname}`;
const VERSION = document.querySelector('meta[name=larchmq-console]').content;
const UNREACHABLE = {message: 'the broker does not answer', remedy: 'check that it is running and reachable'};

export const shared = {token: sessionStorage.getItem(TOKEN), me: null, loginProblem: null, outdated: false, notice: '', changes: 0};
let redraw = () => {};

export function share(changed) {
  Object.assign(shared, changed);
  redraw();
}

/** Draws the calling component again whenever something shared changes. For the root only. */
export function useShared() {
  const [, setDrawn] = useState(0);
  redraw = () => setDrawn(drawn => drawn + 1);
}

/** Whether the user's role allows an operation. The broker checks again. */
export const may = operation => shared.me.operations.includes(operation);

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

export const get = (operation, values = {}) => request(`${operation.replace(' ', '/')}?${new URLSearchParams(given(values))}`);

export const post = (operation, values = {}) => request(operation.replace(' ', '/'), {method: 'POST', body: JSON.stringify(values)});

export async function logIn(credentials) {
  try {
    const {token} = await post('login', credentials);
    sessionStorage.setItem(TOKEN, token);
    share({token, loginProblem: null});
  } catch (loginProblem) {
    share({loginProblem});
  }
}

export const logOut = () => post('logout').then(() => endLogin(null), endLogin);

function endLogin(loginProblem) {
  sessionStorage.removeItem(TOKEN);
  share({token: null, notice: '', loginProblem});
}

/**
 * Loads the answer of an operation: again after each change, and every few seconds while the tab is visible.
 * Contents are not live, since each look at them is audited. Returns {answer, problem}; neither while it loads.
 */
export function useAnswer(operation, values = {}, live = true) {
  const key = JSON.stringify([operation, values]);
  const [state, setState] = useState({});
  useEffect(() => {
    let timer;
    let wanted = true;
    const later = () => timer = setTimeout(() => document.hidden ? later() : load(), REFRESH_MILLIS);
    async function load() {
      const result = await get(operation, values).then(answer => ({answer}), problem => ({problem}));
      if (!wanted) return;
      const isPassing = result.problem && !(result.problem.status < 500);
      setState(before => ({key, answer: isPassing && before.key === key ? before.answer : undefined, ...result}));
      if (live || isPassing) later();
    }
    load();
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [key, shared.changes]);
  return state.key === key ? state : {};
}
