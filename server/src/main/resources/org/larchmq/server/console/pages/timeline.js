// The trace events of the messages with an id, key or correlation id.
import {h} from 'preact';
import {useSearch} from '../api.js';
import {preciseTime, sentence} from '../format.js';
import {route} from '../route.js';
import {badge, code, destinationLink, foreign, link, loaded, note, pager, section} from '../widgets.js';

const TONES = {
  'acknowledged': 'ok', 'returned': 'warning', 'rolled-back': 'warning', 'deleted': 'warning',
  'dead-lettered': 'critical', 'expired': 'critical', 'dropped': 'critical',
};

const entry = ({time, event, id, destination, subscription, shard, consumer, detail, count}, showsId) => h('li', {'data-tone': TONES[event]},
  h('time', {datetime: time}, preciseTime(time)),
  h('div', null, badge(event, TONES[event])),
  h('div', null,
    destinationLink(destination),
    subscription && [' · subscription ', foreign(subscription)],
    shard && ` · shard ${shard}`,
    count > 1 && ` · ${count} times`,
    showsId && [' · ', link('search', {q: id}, id)],
    h('span', {class: 'note'}, [consumer, detail].filter(Boolean).map(text => [' · ', foreign(text)]))));

const inOrder = events => [...events].sort((one, other) => Date.parse(one.time) - Date.parse(other.time));

export const useTrace = id => useSearch('message trace', {id, limit: 200, after: route().values['trace-after']});

/** Says what became of a message that only the trace knows. */
export function lastEvent({items, next}) {
  const {event, time, destination} = inOrder(items).at(-1);
  return !next && h('p', {class: `banner ${TONES[event] ?? 'warning'}`}, h('strong', null, `Last event: ${event}`),
    ' in ', foreign(destination), ` on ${preciseTime(time)}. No stored copy was found.`);
}

export const Timeline = ({query}) => timeline(useTrace(query));

export function timeline(result) {
  return section('Timeline', loaded(result, page => {
    const events = inOrder(page.items);
    const distinct = name => [...new Set(events.map(event => event[name]).filter(Boolean))];
    const showsIds = distinct('id').length > 1;
    return [
      events.length > 0 && h('ol', {class: 'timeline'}, events.map(event => entry(event, showsIds))),
      distinct('traceparent').map(value => note('traceparent ', code(value))),
      page.note && note(sentence(page.note)),
      pager('trace-after', page),
    ];
  }));
}
