// What waits for a time or a decision, or is under way: the schedule, transactions and jobs.
import {h} from 'preact';
import {may, useAnswer} from '../api.js';
import {action} from '../dialog.js';
import {age, count, number, sentence, size, time} from '../format.js';
import {actions, badge, code, column, destinationLink, field, figure, filters, foreign, heading, list, note} from '../widgets.js';

export function Schedule({values: {destination}}) {
  return [
    heading('Schedule', destination && action('Cancel all', 'schedule cancel', {values: {destination}, destroys: true})),
    h('section', null,
      filters('Filter', ['destination', 'Destination', {placeholder: 'orders, or topic://prices'}]),
      list('schedule list', {
        values: {destination},
        empty: 'No message waits for its delivery time.',
        columns: [
          column('Due', row => time(row.due)),
          column('Destination', row => destinationLink(row.destination)),
          figure('Size', row => size(row.sizeBytes)),
          {...column('Message', row => code(row.id)), kind: 'wide'},
          may('schedule cancel') && actions(({id}) => [
            action('Reschedule', 'schedule move', {
              values: {id},
              fields: [field('due', 'New delivery time', {type: 'datetime-local', required: true})],
              convert: ({due}) => ({due: new Date(due).toJSON()}),
            }),
            action('Cancel message', 'schedule cancel', {values: {id}, destroys: true}),
          ]),
        ],
      })),
  ];
}

export function Transactions() {
  const help = 'Decide only if its transaction manager or sender will not come back: other resources may have decided otherwise.';
  const decide = (label, verb, id) => action(label, `transactions ${verb}`, {values: {id}, destroys: true, help});
  return [heading('Transactions'), h('section', null, list('transactions list', {
    empty: 'No prepared transaction or half message waits for a decision.',
    columns: [
      column('Transaction', row => code(row.id)),
      column('State', row => badge(row.state.replaceAll('-', ' '))),
      column('User', 'user'),
      figure('Age', row => age(row.ageSeconds)),
      figure('Sends', 'sends'),
      figure('Consumes', 'consumes'),
      may('transactions commit') && actions(({id, state}) => state.startsWith('heuristically')
        ? decide('Forget', 'forget', id)
        : [decide('Commit', 'commit', id), decide('Roll back', 'rollback', id)]),
    ],
  }))];
}

function progress({state, done, atMost, inDoubt, held, failed, problem}) {
  const isRunning = state === 'running';
  return [
    isRunning && h('progress', {max: atMost, value: done + held + failed, 'aria-label': 'Progress'}),
    isRunning ? `${number(done)} of at most ${number(atMost)}` : count(done, 'message'),
    !isRunning && inDoubt > 0 && `, perhaps up to ${inDoubt} more`,
    held > 0 && note(`${number(held)} stayed with consumers`),
    problem && note(failed > 0 && `${number(failed)} stayed. `, foreign(sentence(problem))),
  ];
}

export function Jobs() {
  const remark = useAnswer('overview', {}, false).answer?.cluster
    && note('These are the jobs of the present leader. A change of the leader interrupts jobs; the audit of the former one has them.');
  return [heading('Jobs'), h('section', null, remark, list('job list', {
    paged: false,
    empty: 'There are no jobs. Moving, copying, redriving and purging messages start one.',
    columns: [
      column('Job', job => [`${job.id}: `, foreign(job.what)]),
      column('State', ({state}) => badge(state, {done: 'ok', failed: 'critical', interrupted: 'warning'}[state])),
      column('Progress', progress),
      figure('Per second', 'perSecond'),
      column('Started', job => [time(job.started), note('by ', foreign(job.user))]),
      may('message move') && actions(({id, state}) =>
        state === 'running' && action('Cancel job', 'job cancel', {values: {id}, help: 'What it has done stays done.'})),
    ],
  }))];
}
