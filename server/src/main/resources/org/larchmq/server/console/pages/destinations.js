// The list of queues and topics, and one of them.
import {h} from 'preact';
import {may, useAnswer} from '../api.js';
import {charts} from '../chart.js';
import {action} from '../dialog.js';
import {age, isTopic, nameOf, number} from '../format.js';
import {href} from '../route.js';
import {
  actions, badge, column, destinationLink, field, figure, filters, foreign, heading, link, list, loaded, table, tabs, tiles,
} from '../widgets.js';
import {consumers, subscriptions} from './clients.js';
import {messages, sendAction} from './messages.js';
import {SETTING_COLUMNS} from './overview.js';

const marks = ({paused, temporary, forDeadLetters}) =>
  [paused && badge('paused', 'warning'), temporary && badge('temporary'), forDeadLetters && badge('dead letters')];

export function Destinations({values: {search, kind, sort}}) {
  return [
    heading('Destinations', action('Create', 'destination create', {
      title: 'Create a destination',
      fields: [field('name', 'Name', {required: true}), field('kind', 'Kind', {options: ['queue', 'topic']})],
      convert: inputs => ({destination: `${inputs.kind}://${inputs.name}`}),
    })),
    h('section', null,
      filters('Filter', ['search', 'Name contains'], ['kind', 'Kind', {options: [['', 'All'], ['queue', 'Queues'], ['topic', 'Topics']]}]),
      list('destination list', {
        values: {search, kind, sort},
        empty: search || kind ? 'No destination matches.' : 'There are no destinations yet. Each appears when a client first uses it.',
        columns: [
          column('Name', row => [destinationLink(row.destination), marks(row)], 'name'),
          figure('Unsettled', 'unsettled', 'unsettled'),
          figure('Oldest', row => age(row.oldestSeconds)),
          figure('Delayed', 'delayed', 'delayed'),
          figure('Consumers', 'consumers', 'consumers'),
          figure('Total in', row => number(row.counts.in), 'in'),
          figure('Total out', row => number(row.counts.out), 'out'),
        ],
      })),
  ];
}

// Only subscriptions of topics drop their oldest messages at a limit.
const losses = ({destination, counts}) =>
  `${number(counts.expired)} expired${isTopic(destination) ? `, ${number(counts.dropped)} dropped at a limit` : ''}`;

export function Destination({values}) {
  const destination = values.name ?? '';
  const shown = useAnswer('destination show', {destination});
  const history = useAnswer('history', {destination});
  const figures = shown.answer?.figures;
  return [
    heading([foreign(nameOf(destination)), badge(isTopic(destination) ? 'topic' : 'queue'), figures && marks(figures)],
      figures && destinationActions(figures)),
    loaded(shown, ({settings}) => [
      tiles(
        ['Unsettled', number(figures.unsettled)],
        ['Oldest', age(figures.oldestSeconds)],
        ['Delayed', link('schedule', {destination}, number(figures.delayed))],
        ['Consumers', number(figures.consumers)],
        ['Redelivered', number(figures.counts.redelivered), 'since the start'],
        ['Dead-lettered', number(figures.counts.deadLettered), losses(figures)]),
      charts(history),
      details(figures, settings, values),
    ]),
  ];
}

function destinationActions({destination, paused}) {
  const values = {destination};
  return [
    sendAction(destination),
    paused
      ? action('Resume', 'destination resume', {values, help: 'Consumers receive messages again.'})
      : action('Pause', 'destination pause', {values, help: 'Consumers get no further messages, also after a restart. Senders go on.'}),
    !isTopic(destination) && action('Purge', 'destination purge', {values: {queue: destination}, destroys: true}),
    action(isTopic(destination) ? 'Delete topic' : 'Delete queue', 'destination delete', {values, destroys: true, then: href('destinations')}),
  ];
}

function details(figures, settings, values) {
  const destination = figures.destination;
  const isQueue = !isTopic(destination);
  const parts = {
    Messages: isQueue && may('message browse') && (() => messages(figures, values)),
    Subscriptions: !isQueue && (() => subscriptions(destination)),
    Consumers: () => consumers({destination}),
    Keys: isQueue && may('keys list') && (() => keys(destination)),
    Settings: () => settingTable(destination, settings),
  };
  const [chosen, links] = tabs('tab', Object.keys(parts).filter(name => parts[name]));
  return h('section', null, links, parts[chosen]());
}

const keys = queue => list('keys list', {
  values: {queue},
  live: false,
  empty: 'No key (JMSXGroupID) is held or blocked.',
  columns: [
    column('Key', 'name'),
    column('State', 'state'),
    figure('Held', 'held'),
    figure('Waiting', 'waiting'),
    figure('Failed attempts', 'attempts'),
    column('Holder', 'holder'),
    actions(({name: key, state}) => ['resting', 'parked'].includes(state) && [
      action('Retry', 'keys retry', {values: {queue, key}, help: 'The first message of this key is tried again now.'}),
      action('Give up', 'keys deadletter', {values: {queue, key}, help: 'Its first message becomes a dead letter, and the key goes on.'}),
    ]),
  ],
});

// A name with wildcards would set the value for other destinations too.
const settingTable = (destination, settings) => table([
  ...SETTING_COLUMNS,
  may('destination set') && !/[*>]/.test(destination) && actions(({name: setting, value, origin}) => [
    origin === `run time ${destination}` && action('Reset', 'destination unset', {title: `Reset ${setting}`, values: {destination, setting}}),
    action('Change', 'destination set', {values: {destination, setting}, fields: [field('value', setting, {value, required: true})]}),
  ]),
], settings);
