// The parts that pages are made of. Everything from the broker becomes a text node, never markup.
import {h} from 'preact';
import {useLayoutEffect, useRef, useState} from 'preact/hooks';
import {refresh, useAnswer} from './api.js';
import {isTopic, nameOf, number, sentence, zone} from './format.js';
import {reference, withReferences} from './manual.js';
import {here, href, route} from './route.js';

export const link = (page, values, ...content) => h('a', {href: href(page, values)}, ...content);

export const badge = (text, tone = '') => h('span', {class: `badge ${tone}`}, text);

/** Isolates a text from a stranger, so that right-to-left characters in it cannot reorder its neighbours. */
export const foreign = text => h('bdi', null, text);

export const code = text => text !== '' && h('code', null, foreign(text));

export const note = (...content) => h('p', {class: 'note'}, ...content);

export const buttons = (...content) => h('div', {class: 'buttons'}, ...content);

export const refreshButton = () => h('button', {type: 'button', onClick: refresh}, 'Refresh');

export const destinationLink = name => [link('destination', {name}, foreign(nameOf(name))), isTopic(name) && badge('topic')];

export const ORPHANED = 'deleted, not durable, or on another broker';

/** Where a dead letter or a moved message came from. */
export const originOf = ({origin, subscription, client, orphaned}) => [
  destinationLink(origin),
  subscription && [' · subscription ', h('strong', null, foreign(subscription))],
  client && [' of client ', h('strong', null, foreign(client))],
  orphaned && ` (${ORPHANED})`,
];

export const heading = (title, ...actions) => h('div', {class: 'heading'}, h('h1', null, title), buttons(...actions));

export const section = (title, content, ...actions) =>
  h('section', null, h('div', {class: 'heading'}, h('h2', null, title), buttons(...actions)), content);

export const failure = ({code: error, message, remedy}, more) => h('p', {class: 'banner critical', role: 'alert'},
  h('strong', null, withReferences(`${sentence(message)}. `)), withReferences(`${sentence(remedy)}. `),
  error && ['(', reference('error', error), ') '], more);

/** Figures in boxes, each [label, value, remark]. */
export const tiles = (...all) => h('dl', {class: 'tiles'}, all.map(([label, value, remark]) =>
  h('div', null, h('dt', null, label), h('dd', null, value, h('small', null, remark)))));

/** Names and values, each [label, value]; those without a value are left out. */
export const facts = all => h('dl', {class: 'facts'}, all.filter(([, value]) => value || value === 0).map(([label, value]) =>
  [h('dt', null, foreign(label)), h('dd', null, value)]));

/** Links that choose one value of the address; the first is the default. Returns [chosen, links]. */
export function tabs(name, labels) {
  const chosen = labels.find(label => label === route().values[name]) ?? labels[0];
  return [chosen, h('nav', {class: 'tabs', 'aria-label': name}, labels.map(label =>
    h('a', {href: here({[name]: label}), 'aria-current': label === chosen ? 'true' : null}, label)))];
}

/** Shows that an answer loads, why it failed, or the answer. */
export function loaded({answer, problem}, show) {
  return [
    problem && failure(problem, answer && 'The data shown is out of date.'),
    answer?.missingShards && h('p', {class: 'banner warning', role: 'alert'}, h('strong', null, 'Incomplete. '),
      `No response from ${answer.missingShards.length > 1 ? 'the shards' : 'shard'} ${answer.missingShards.join(', ')}, whose data is not included.`),
    answer ? show(answer) : !problem && h('p', {class: 'note', 'aria-busy': 'true'}, 'Loading…'),
  ];
}

export const column = (title, cell, sort) => ({title, cell: typeof cell === 'string' ? row => row[cell] && foreign(row[cell]) : cell, sort});

export const figure = (title, cell, sort) =>
  ({title, cell: typeof cell === 'string' ? row => number(row[cell]) : cell, sort, kind: 'figure'});

export const actions = cell => ({title: 'Actions', cell: row => buttons(cell(row)), kind: 'actions'});

function header({title, sort, kind, control}) {
  const isSorted = sort && sort === (route().values.sort ?? 'name');
  return h('th', {scope: 'col', class: kind, 'aria-sort': isSorted ? (sort === 'name' ? 'ascending' : 'descending') : null},
    sort ? h('a', {href: here({sort})}, title) : control ?? h('span', null, title));
}

export function table(allColumns, rows, empty, keyOf) {
  if (rows.length === 0) return h('p', {class: 'empty'}, empty);
  const columns = allColumns.filter(Boolean);
  return h('table', null,
    h('thead', null, h('tr', null, columns.map(header))),
    h('tbody', null, rows.map(row => h('tr', {key: keyOf?.(row)}, columns.map(({title, cell, kind}) =>
      h('td', {class: kind, 'data-label': title}, cell(row) || null))))));
}

/** Links to the first and the next page. The cursor is kept in the address under the given name. */
export function pager(cursor, {items, next, total}) {
  const after = route().values[cursor];
  return (after || next || total > items.length) && h('div', {class: 'pager'},
    total != null && h('span', null, `${items.length} of ${number(total)}`),
    after && h('a', {href: here({})}, 'First page'),
    next && h('a', {href: here({[cursor]: next})}, 'Next page'));
}

/** Rows name their shards only in a cluster that has several. */
const shardColumn = rows => rows.some(row => row.shards)
  ? column('Shards', row => row.shards?.join(', '))
  : rows.some(row => row.shard) && column('Shard', row => row.shard);

/**
 * The column of checkboxes and the toolbar of a selection {keyOf, labelOf, toolbar}. A ticked row stays selected when a
 * refresh removes it, so that the action can say what became of it.
 */
function useTicks(selection, shown) {
  const [ticked, setTicked] = useState([]);
  const status = useRef();
  const movesFocus = useRef(false);
  // The button that had the focus leaves with the last tick.
  useLayoutEffect(() => {
    if (movesFocus.current && ticked.length === 0) status.current.focus({preventScroll: true});
    movesFocus.current = false;
  }, [ticked]);
  if (!selection) return {};
  const {keyOf, labelOf, toolbar} = selection;
  const isIn = rows => row => rows.some(other => keyOf(other) === keyOf(row));
  const without = (rows, removed) => rows.filter(row => !isIn(removed)(row));
  const absent = without(ticked, shown);
  const rows = [...absent, ...shown.filter(isIn(ticked))];
  const untick = removed => {
    movesFocus.current = true;
    setTicked(before => without(before, removed));
  };
  const box = (toggled, attributes) => {
    const checked = toggled.every(isIn(ticked));
    const onChange = () => setTicked(before => [...without(before, toggled), ...checked ? [] : toggled]);
    return h('input', {type: 'checkbox', checked, indeterminate: !checked && toggled.some(isIn(ticked)), onChange, ...attributes});
  };
  return {
    tickColumn: {
      ...column('Selected', row => box([row], {'aria-label': `Select ${labelOf(row)}`})),
      control: h('label', {class: 'checkbox'}, box(shown), h('span', null, 'Select all on this page')),
      kind: 'tick',
    },
    toolbar: h('div', {class: 'buttons toolbar'},
      h('p', {ref: status, role: 'status', tabindex: -1},
        rows.length > 0 && `${number(rows.length)} selected${absent.length > 0 ? `, ${number(absent.length)} of them no longer shown` : ''}:`),
      h('div', {class: 'buttons', key: rows.length > 0}, toolbar({rows, untick}),
        rows.length > 0 && h('button', {type: 'button', onClick: () => untick(rows)}, 'Clear selection')),
      selection.refreshes && refreshButton()),
  };
}

const cursorOf = operation => `${operation.split(' ')[0]}-after`;

function List({operation, values, columns: [first, ...others], empty, live, paged = true, selection}) {
  const cursor = cursorOf(operation);
  const result = useAnswer(operation, paged ? {limit: 50, ...values, after: route().values[cursor]} : values, live);
  const {tickColumn, toolbar} = useTicks(selection && {...selection, refreshes: live === false}, result.answer?.items ?? []);
  return [toolbar, loaded(result, page => [
    table([tickColumn, first, shardColumn(page.items), ...others], page.items,
      page.next ? 'No match yet. The next page continues the search.' : empty, selection?.keyOf),
    pager(cursor, page),
  ])];
}

/** A table that the broker sorts, filters and pages. With a selection, users can tick rows; another filter or page starts without ticks. */
export const list = (operation, options) => h(List, {
  key: options.selection && JSON.stringify([operation, options.values, route().values[cursorOf(operation)]]),
  operation,
  ...options,
});

/** A labelled input; with options, each [value, label] or a text, a choice. */
export function field(name, label, {options, value = '', rows, ...attributes} = {}) {
  const choices = options?.map(option => Array.isArray(option) ? option : [option, option]);
  const control = choices
    ? h('select', {name, ...attributes}, choices.map(([own, text]) => h('option', {value: own, defaultSelected: own === value}, text)))
    : h(rows ? 'textarea' : 'input', {name, rows, defaultValue: value, autocomplete: 'off', spellcheck: false, ...attributes});
  return h('label', {key: name + value}, h('span', null, label, attributes.type === 'datetime-local' && ` (${zone()})`), control);
}

export const checkbox = (name, label, defaultChecked = false) =>
  h('label', {class: 'checkbox'}, h('input', {type: 'checkbox', name, defaultChecked}), label);

/** The arguments of field() for a choice among the partitions of a destination; false if it has only one. */
export const partitionChoice = shards => shards?.length > 1 && ['shard', 'Partition', {options: [['', 'All'], ...shards]}];

/** Handles the submission of a form with its values. */
export const submitted = handle => event => {
  event.preventDefault();
  handle(Object.fromEntries(new FormData(event.target)));
};

/** A form whose values go into the address; each field is the arguments of field(). */
export function filters(verb, ...fields) {
  return h('form', {class: 'filters', onSubmit: submitted(values => location.hash = here(values))},
    fields.filter(Boolean).map(([name, label, options]) => field(name, label, {...options, value: route().values[name]})),
    h('button', null, verb));
}
