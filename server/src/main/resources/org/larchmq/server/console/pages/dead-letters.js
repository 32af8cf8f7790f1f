// The dead letters of all queues, grouped by failure and by origin.
import {h} from 'preact';
import {useAnswer} from '../api.js';
import {count, isTopic, nameOf, number} from '../format.js';
import {
  actions, code, column, field, figure, foreign, heading, link, loaded, note, originOf, refreshButton, section, table,
} from '../widgets.js';
import {groupFilter, groupText, rateField} from './messages.js';
import {redriveAction} from './replay.js';

/** Adds up the groups that the same filter selects. */
function merged(groups, filterOf) {
  const rows = new Map();
  for (const group of groups) {
    const filter = filterOf(group);
    const key = JSON.stringify([group.queue, filter]);
    if (rows.has(key)) rows.get(key).messages += group.messages;
    else rows.set(key, {...group, filter});
  }
  return [...rows.values()].sort((one, other) => other.messages - one.messages);
}

function rootCauseOf({exception, rootCause, messages}) {
  const isKnown = exception !== 'none';
  const text = isKnown ? rootCause.slice(`${exception}: `.length) : rootCause;
  return [isKnown ? code(exception) : note('No exception recorded'), text && note(messages > 1 && 'For example: ', foreign(text))];
}

/** A broker before 0.5 does not report the subscription, so its group is the whole topic. */
const originFilter = ({origin, subscription, client, orphaned}) => isTopic(origin) && subscription != null
  ? {origin, by: 'subscription', originSubscription: subscription, originClient: client, orphaned: orphaned || undefined}
  : {origin};

const redriveGroup = ({queue, filter}) => redriveAction({queue, ...groupFilter(filter)}, {
  subject: groupText(groupFilter(filter)),
  fields: [field('selector', 'Selector (empty for the whole group)'), rateField()],
});

const groupTable = (columns, rows) => table([
  ...columns,
  column('Dead-letter queue', ({queue}) => foreign(nameOf(queue))),
  figure('Messages', ({queue, filter, messages}) => link('destination', {name: queue, ...filter}, number(messages))),
  actions(redriveGroup),
], rows, 'The messages in the dead-letter queues were sent or moved there, not dead-lettered.');

export function DeadLetters() {
  const result = useAnswer('message dead', {by: 'exception'}, false);
  return [heading('Dead letters', refreshButton()), loaded(result, ({messages, grouped, groups}) => messages === 0
    ? h('section', null, h('p', {class: 'empty'}, 'There are no dead letters. Messages that exhaust their delivery attempts appear here.'))
    : [
      grouped < messages && note(`These groups cover ${number(grouped)} of ${count(messages, 'message')}.`),
      section('By reason and exception', groupTable(
        [{...column('Reason', 'reason'), kind: 'name'}, {...column('Root cause', rootCauseOf), kind: 'wide'}],
        merged(groups, ({reason, exception}) => ({reason, exception})))),
      section('By origin', groupTable(
        [{...column('Origin', originOf), kind: 'half'}],
        merged(groups, originFilter))),
    ])];
}
