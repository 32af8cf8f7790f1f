// Connections, their consumers, and the subscriptions of topics.
import {h} from 'preact';
import {may, useAnswer} from '../api.js';
import {action} from '../dialog.js';
import {age, count, nameOf} from '../format.js';
import {href} from '../route.js';
import {
  actions, badge, code, column, destinationLink, facts, figure, filters, foreign, heading, link, list, loaded, section,
} from '../widgets.js';

const userOf = ({user}) => user ? foreign(user) : h('span', {class: 'note'}, 'anonymous');
const connectionLink = id => link('connection', {id}, `Connection ${id}`);
const closeAction = (id, then) => action('Close', 'connection close',
  {title: `Close connection ${id}`, help: 'What it holds is delivered again. The client may reconnect.', values: {id}, destroys: true, then});

function activity({sent, consumers, browsers, transactions, temporaries}) {
  const open = {'consumer': consumers, 'browser': browsers, 'open transaction': transactions, 'temporary destination': temporaries};
  const parts = Object.keys(open).filter(noun => open[noun] > 0).map(noun => count(open[noun], noun));
  return [sent > 0 && `${count(sent, 'message')} sent`, ...parts].filter(Boolean).join(', ') || 'idle';
}

export const consumers = values => list('consumer list', {
  values,
  empty: 'There are no consumers.',
  columns: [
    values.connection ? column('Destination', row => destinationLink(row.destination)) : column('Connection', row => connectionLink(row.connection)),
    !values.connection && column('User', userOf),
    !values.connection && column('Client id', 'client'),
    column('Selector', row => code(row.selector)),
    figure('Holds', 'held'),
    figure('Of these prefetched', 'prefetched'),
  ],
});

export const subscriptions = destination => list('subscription list', {
  values: {destination},
  empty: 'There are no subscriptions.',
  columns: [
    column('Subscription', row => [foreign(row.name || '(unnamed)'), row.durable && badge('durable'), row.shared && badge('shared')]),
    !destination && column('Topic', row => link('destination', {name: row.destination}, foreign(nameOf(row.destination)))),
    column('Client id', 'client'),
    column('Selector', row => code(row.selector)),
    figure('Lag', 'lag'),
    figure('Oldest', row => age(row.lagSeconds)),
    figure('Consumers', 'consumers'),
    may('subscription delete') && actions(({name, client, durable, consumers}) =>
      durable && consumers === 0 && action('Delete', 'subscription delete', {values: {name, client}, destroys: true})),
  ],
});

export const Subscriptions = () => [heading('Subscriptions'), h('section', null, subscriptions())];

export function Connections({values: {search}}) {
  return [heading('Connections'), h('section', null,
    filters('Filter', ['search', 'User, client id or address contains']),
    list('connection list', {
      values: {search},
      empty: search ? 'No connection matches.' : 'No client is connected.',
      columns: [
        {...column('Connection', row => connectionLink(row.id)), kind: 'whole'},
        column('User', userOf),
        column('Client id', 'client'),
        {...column('Address', 'address'), kind: 'whole'},
        column('Protocol', 'protocol'),
        column('Version', 'version'),
        column('Activity', activity),
        may('connection close') && actions(row => closeAction(row.id)),
      ],
    }))];
}

export function Connection({values: {id}}) {
  const shown = useAnswer('connection show', {id});
  return [heading(`Connection ${id}`, shown.answer && closeAction(id, href('connections'))), loaded(shown, ({connection}) => [
    h('section', null, facts([
      ['User', userOf(connection)], ['Client id', connection.client], ['Address', connection.address],
      ['Protocol', connection.protocol], ['Version', connection.version], ['Activity', activity(connection)],
    ])),
    section('Consumers', consumers({connection: id})),
  ])];
}
