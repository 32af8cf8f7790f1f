// Lists of messages: the backlog of a queue or subscription, or what a destination retains.
import {h} from 'preact';
import {given} from '../api.js';
import {action} from '../dialog.js';
import {isTopic, size, time} from '../format.js';
import {here, href} from '../route.js';
import {messageSelection, selectionAction} from '../selection.js';
import {ORPHANED, badge, code, column, field, figure, filters, foreign, link, list, note, originOf, partitionChoice} from '../widgets.js';
import {REDRIVE_HELP, redriveAction} from './replay.js';

export const targetField = () => field('target', 'Target queue', {required: true});
export const rateField = () => field('rate', 'Messages per second', {type: 'number', min: 1, value: 2000});
export const selectorField = value => field('selector', 'Selector (empty for all messages)', {value});

const NO_GROUP = {origin: '', cause: '', reason: '', exception: '', by: '', originSubscription: '', originClient: '', orphaned: ''};

/** The parameters that select a group of dead letters. A page's address drops empty values, so `by` says that they count. */
export const groupFilter = ({origin, cause, reason, exception, by, originSubscription = '', originClient = '', orphaned}) => ({
  ...given({origin, cause, reason, exception}),
  ...by === 'subscription' && {originSubscription, ...orphaned ? {orphaned: true} : {originClient}},
});

/** Names a group of dead letters by what they have in common. */
export function groupText({originSubscription, originClient, orphaned, exception, ...others}) {
  const named = given({...others, subscription: originSubscription === '' ? '(unnamed)' : originSubscription, 'client id': originClient});
  const parts = Object.entries(named).map(([name, value]) => [`${name} `, code(value)]);
  if (orphaned) parts.at(-1).push(` (${ORPHANED})`);
  if (originClient === '') parts.push('no client id');
  if (exception) parts.push(exception === 'none' ? 'no recorded exception' : ['exception ', code(exception)]);
  return ['Only dead letters with ', parts.map((part, index) => [index > 0 && ' and ', part]), '. '];
}

/** The parameters that name a list of messages. */
export const sourceOf = ({queue, subscription, client = '', retained}) =>
  ({queue, ...subscription && {subscription, client}, ...retained && {retained: true}});

export const listAddress = ({queue, subscription, client, retained}) => subscription
  ? href('subscription', {topic: queue, name: subscription, client})
  : href('destination', {name: queue, tab: retained && 'Retained'});

function propertiesOf(lines) {
  const properties = new Map();
  lines.split('\n').forEach((line, index) => {
    if (!line.trim()) return;
    const [before, ...value] = line.split('=');
    const name = before.trim();
    if (value.length === 0) throw {message: `line ${index + 1} of the properties has no '='`, remedy: 'write it as name=value'};
    if (properties.has(name)) throw {message: `the property '${name}' is given twice`, remedy: 'remove one of its lines'};
    properties.set(name, value.join('=').trim());
  });
  return Object.fromEntries(properties);
}

export const sendAction = destination => action('Send', 'message send', {
  title: 'Send a text message',
  values: {destination},
  fields: [
    field('text', 'Body', {rows: 6}),
    field('properties', 'String properties, one name=value on each line', {rows: 3}),
    h('div', {class: 'halves'},
      field('correlationId', 'Correlation id'),
      field('replyTo', 'Reply to', {placeholder: 'A queue, or topic://NAME'}),
      field('priority', 'Priority', {type: 'number', min: 0, max: 9, value: 4, required: true}),
      field('delay', 'Delay', {placeholder: '30s, 10min or 2h'})),
  ],
  convert: inputs => ({
    ...given({...inputs, replyTo: inputs.replyTo.trim(), delay: inputs.delay.trim()}),
    text: inputs.text,
    properties: propertiesOf(inputs.properties),
  }),
});

/** A single word such as 4711 or order-4711. A plain identifier is a valid selector on a boolean property. */
const looksLikeKey = text => /^[\w:./-]+$/.test(text) && !/^[a-z_]\w*$/i.test(text);

const columns = (source, forDeadLetters) => [
  {
    ...column('Message', ({place, id, held, consumed}) => [
      link('message', {...source, place, id}, id), source.retained ? !consumed && badge('pending') : held && badge('unacknowledged'),
    ]),
    kind: 'whole',
  },
  {...source.retained ? column('Stored', message => time(message.time)) : column('Sent', message => time(message.sent)), kind: 'whole'},
  forDeadLetters && {...column('Origin', ({trail}) => trail && originOf(trail)), kind: 'name'},
  !forDeadLetters && !source.retained && figure('Deliveries', 'deliveries'),
  figure('Size', message => size(message.bodyBytes)),
  {...column('Body', ({preview, trail}) => [code(preview), trail?.reason && note(foreign(trail.rootCause || trail.reason))]), kind: 'wide'},
];

function tickedActions(source, ticked, forDeadLetters) {
  const some = (verb, options) => selectionAction(verb, `message ${verb.toLowerCase()}`, ticked, {destroys: true, values: source, ...options});
  return [
    forDeadLetters && some('Redrive', {help: REDRIVE_HELP}),
    !source.retained && some('Move', {fields: [targetField()]}),
    some('Copy', {fields: [targetField()]}),
    some('Delete', {help: source.retained && isTopic(source.queue) && 'Deleting from a topic also deletes the copies that wildcard patterns retain.'}),
  ];
}

export function messages(source, {selector = '', last, since, shard, ...choices}, {forDeadLetters, shards, empty}) {
  const form = filters('Browse',
    ['selector', 'Selector', {placeholder: 'region = \'eu\''}],
    partitionChoice(shards),
    ['last', 'Show', {options: [['', 'First messages'], ['true', 'Last messages']]}],
    ['since', source.retained ? 'Stored since' : 'Sent since', {type: 'datetime-local'}]);
  if (looksLikeKey(selector.trim())) {
    return [form, h('p', {class: 'empty'}, 'That looks like a key or an id rather than a selector.',
      link('search', {q: selector.trim()}, `Search for ${selector}`))];
  }
  const group = groupFilter(choices);
  const hasGroup = Object.keys(group).length > 0;
  const subject = hasGroup && groupText(group);
  const instant = since && new Date(since).toJSON();
  // Jobs can filter on the time of storage, but not on the sender's timestamp.
  const values = {...source, ...group, ...given({shard}), ...source.retained && given({from: instant})};
  const bulk = (label, operation, ...fields) => action(label, operation,
    {title: `${label} messages`, subject, destroys: true, values, fields: [...fields, selectorField(selector), rateField()]});
  const allActions = () => [
    note(`All ${selector || hasGroup || shard || values.from ? 'matching ' : ''}messages${since && !values.from ? ', of any age' : ''}:`),
    forDeadLetters && redriveAction(values, {subject, fields: [selectorField(selector), rateField()]}),
    !source.retained && bulk('Move', 'message move', targetField()),
    bulk('Copy', 'message copy', targetField()),
    bulk('Delete', 'message delete'),
  ];
  return [
    form,
    hasGroup && note(subject, h('a', {href: here({...NO_GROUP, selector: ''})}, 'Show all')),
    list('message browse', {
      values: {...values, selector, last, since: source.retained ? null : instant, limit: 20},
      live: false,
      empty: selector || since || shard || hasGroup ? 'No message matches.' : empty,
      columns: columns(source, forDeadLetters),
      selection: messageSelection(ticked => ticked ? tickedActions(source, ticked, forDeadLetters) : allActions()),
    }),
  ];
}
