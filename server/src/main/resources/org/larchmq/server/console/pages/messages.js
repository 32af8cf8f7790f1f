// Messages: the list of a queue, one message, and the dead letters of all queues.
import {h} from 'preact';
import {useState} from 'preact/hooks';
import {get, given, share, shared, useAnswer} from '../api.js';
import {action} from '../dialog.js';
import {bytesOf, count, hex, indented, nameOf, number, size, time} from '../format.js';
import {here, href} from '../route.js';
import {
  actions, badge, buttons, code, column, destinationLink, facts, failure, field, figure, filters, foreign, heading, link, list, loaded,
  note, section, table, tabs,
} from '../widgets.js';

const refresh = () => h('button', {type: 'button', onClick: () => share({changes: shared.changes + 1})}, 'Refresh');
const target = () => field('target', 'To the queue', {required: true});
const rate = () => field('rate', 'Messages per second', {type: 'number', min: 1, value: 2000});
const selectorField = value => field('selector', 'Selector (empty for all messages)', {value});

export const sendAction = destination => action('Send', 'message send', {
  title: 'Send a text message',
  values: {destination},
  fields: [
    field('text', 'Body', {rows: 6}),
    field('properties', 'Properties, one name=value on each line', {rows: 3}),
    field('priority', 'Priority', {type: 'number', min: 0, max: 9, value: 4, required: true}),
  ],
  convert: inputs => ({
    ...inputs,
    properties: Object.fromEntries(inputs.properties.split('\n').filter(line => line.trim()).map(line => {
      const [name, ...value] = line.split('=');
      return [name.trim(), value.join('=').trim()];
    })),
  }),
});

export function messages({destination: queue, forDeadLetters}, {selector, origin, cause, last, since}) {
  const bulk = (label, operation, ...fields) => action(label, operation,
    {title: `${label} messages`, destroys: true, values: given({queue, origin, cause}), fields: [...fields, selectorField(selector), rate()]});
  return [
    filters('Browse',
      ['selector', 'Selector', {placeholder: 'region = \'eu\''}],
      ['last', 'Begin with', {options: [['', 'The first'], ['true', 'The last']]}],
      ['since', 'Sent since', {type: 'datetime-local'}]),
    (origin || cause) && note('Only dead letters', origin && [' from ', code(origin)], cause && [' with the cause ', code(cause)], '. ',
      h('a', {href: here({origin: '', cause: ''})}, 'Show all')),
    h('div', {class: 'heading'},
      buttons(note(selector || origin || cause ? 'All that match, of any age:' : 'All messages of the queue:'),
        forDeadLetters && bulk('Redrive', 'message redrive'),
        bulk('Move', 'message move', target()), bulk('Copy', 'message copy', target()), bulk('Delete', 'message delete')),
      refresh()),
    list('message browse', {
      values: {queue, selector, origin, cause, last, since: since && new Date(since).toJSON(), limit: 20},
      live: false,
      empty: selector || since || origin || cause ? 'No message matches.' : 'The queue is empty.',
      columns: [
        {...column('Message', ({place, id, held}) => [link('message', {queue, place, id}, id), held && badge('held')]), kind: 'whole'},
        {...column('Sent', message => time(message.sent)), kind: 'whole'},
        forDeadLetters ? column('From', ({trail}) => trail && destinationLink(trail.origin)) : figure('Deliveries', 'deliveries'),
        figure('Size', message => size(message.bodyBytes)),
        {...column('Body', message => code(message.preview)), kind: 'wide'},
      ],
    }),
  ];
}

export function Message({values: {queue = '', place, id}}) {
  const shown = useAnswer('message show', {queue, place, id}, false);
  const one = (label, operation, ...fields) => action(label, operation, {
    title: `${label} this message`, destroys: true, values: {queue, place, id: shown.answer.message.id}, fields,
    then: href('destination', {name: queue}),
  });
  const texts = object => Object.entries(object).map(([name, value]) => [name, code(JSON.stringify(value))]);
  return [
    heading(['Message in ', destinationLink(queue)], shown.answer && [
      shown.answer.message.trail?.reason && one('Redeliver', 'message redrive'),
      one('Move', 'message move', target()), one('Copy', 'message copy', target()), one('Delete', 'message delete'),
    ]),
    loaded(shown, ({message, headers, properties}) => [
      section('Why it is here', whyHere(message)),
      h('div', {class: 'halves'},
        section('Headers', facts([
          ['JMSMessageID', message.id], ['JMSTimestamp', time(message.sent)], ['JMSPriority', message.priority],
          ...Object.entries(headers).map(([name, value]) => [name, foreign(value)]),
        ])),
        section('Properties', Object.keys(properties).length ? facts(texts(properties)) : note('None.'))),
      h(Body, {queue, ...shown.answer}),
    ]),
  ];
}

function whyHere({trail, held, deliveries}) {
  const state = `${held ? 'A consumer holds it' : 'Waiting for a consumer'}${deliveries ? `, delivered ${count(deliveries, 'time')} before` : ''}`;
  if (!trail) return facts([['Origin', 'It was sent to this queue'], ['State', state]]);
  return facts([
    [trail.reason ? 'Given up by' : 'Taken from', destinationLink(trail.origin)],
    ['Subscription', trail.subscription],
    ['Reason', trail.reason],
    ['Cause', code(trail.cause)],
    ['When', trail.at && `${time(trail.at)}, after ${count(trail.attempts, 'attempt')}`],
    ['Last consumer', trail.consumer],
    ['Brought back', trail.redriven > 0 && count(trail.redriven, 'time')],
    ['State', state],
  ]);
}

// A component of its own, so that its progress does not draw the body again for each part.
function Download({queue, message}) {
  const [percent, setPercent] = useState(null);
  const [problem, setProblem] = useState(null);
  function start() {
    setProblem(null);
    download(queue, message, setPercent).catch(setProblem).finally(() => setPercent(null));
  }
  return [problem && failure(problem), h('button', {onClick: start, disabled: percent != null}, percent == null ? 'Download' : `${percent} %`)];
}

function Body({queue, message, text, base64, cut}) {
  const json = text && indented(text);
  const [view, links] = tabs('view', [text != null && 'Text', json && 'JSON', 'Hex'].filter(Boolean));
  return section(`Body (${message.type}, ${size(message.bodyBytes)})`, [
    links,
    cut && note('This is the beginning of the body; the download has all of it.'),
    h('pre', {tabindex: 0, class: view.toLowerCase()}, view === 'Hex' ? hex(bytesOf(base64)) : view === 'JSON' ? json : text),
  ], h(Download, {queue, message}));
}

async function download(queue, {id, place, bodyBytes}, progress) {
  const parts = [];
  for (let read = 0; read < bodyBytes; read += parts.at(-1).length) {
    progress(Math.floor(100 * read / bodyBytes));
    const part = await get('message body', {queue, place, id, part: parts.length});
    parts.push(bytesOf(part.base64));
  }
  // This type keeps browsers from rendering what a sender has written.
  const address = URL.createObjectURL(new Blob(parts, {type: 'application/octet-stream'}));
  Object.assign(document.createElement('a'), {href: address, download: `${id.replace(':', '-')}.bin`}).click();
  setTimeout(() => URL.revokeObjectURL(address), 60000);
}

/** Adds up the groups of dead letters that the same filter would choose. */
function merged(groups, filterOf) {
  const rows = new Map();
  for (const group of groups) {
    const filter = {queue: group.queue, ...filterOf(group)};
    const key = JSON.stringify(filter);
    rows.set(key, {filter, messages: (rows.get(key)?.messages ?? 0) + group.messages});
  }
  return [...rows.values()].sort((one, other) => other.messages - one.messages);
}

export function DeadLetters() {
  const groupTable = (first, rows) => table([
    {...first, kind: 'half'},
    column('Kept in', ({filter}) => foreign(nameOf(filter.queue))),
    figure('Messages', ({filter: {queue, ...rest}, messages}) => link('destination', {name: queue, ...rest}, number(messages))),
    actions(({filter}) => action('Redrive', 'message redrive',
      {help: 'They go back to where they were given up, with new attempts.', destroys: true, values: filter, fields: [selectorField(), rate()]})),
  ], rows, 'None of these messages was given up; they were sent or moved there.');
  return [heading('Dead letters', refresh()), loaded(useAnswer('message dead', {}, false), ({messages, grouped, groups}) => messages === 0
    ? h('section', null, h('p', {class: 'empty'}, 'There are no dead letters. A message comes here when its attempts are used up.'))
    : [
      grouped < messages && note(`These groups cover ${number(grouped)} of ${count(messages, 'message')}.`),
      section('By cause', groupTable(column('Cause', row => code(row.filter.cause)), merged(groups, each => ({cause: each.cause || each.reason})))),
      section('By origin', groupTable(column('Origin', row => destinationLink(row.filter.origin)), merged(groups, ({origin}) => ({origin})))),
    ])];
}
