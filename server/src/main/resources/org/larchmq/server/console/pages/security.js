// Users, roles and permissions, and the audit file.
import {h} from 'preact';
import {given, useAnswer} from '../api.js';
import {action} from '../dialog.js';
import {number, sentence, time} from '../format.js';
import {actions, badge, code, column, field, figure, filters, foreign, heading, list, loaded, note, section} from '../widgets.js';
import {useBrokerChoice} from './overview.js';

const PERMISSIONS = ['send', 'consume', 'browse', 'create', 'delete', 'manage'];
const IMPLICIT_ROLES = ['everybody', 'loopback'];
const LIMITS = {
  connections: 'Connections',
  sessions: 'Producing sessions',
  consumers: 'Consumers and browsers',
  destinations: 'Destinations created',
  messagesPerSecond: 'Messages per second',
  bytesPerSecond: 'Bytes per second',
};

function Verdict(question) {
  return loaded(useAnswer('permission test', question), ({allowed, reason}) =>
    h('p', {class: `banner ${allowed ? 'ok' : 'warning'}`, role: 'status'}, h('strong', null, allowed ? 'Allowed. ' : 'Denied. '),
      sentence(reason).split('`').map((part, index) => index % 2 ? code(part) : part), '.'));
}

const userAction = (label, known) => action(label, 'user set', {
  title: known && ['Change ', foreign(known.user)],
  values: known ? {user: known.user} : {onlyNew: true},
  fields: [
    !known && field('user', 'Name', {required: true}),
    field('password', known ? 'New password (empty keeps the old one)' : 'Password', {type: 'password', autocomplete: 'new-password'}),
    field('roles', 'Roles (comma-separated)', {value: known?.roles.join(', '), placeholder: 'viewer'}),
  ],
  convert: inputs => ({...given(inputs), roles: inputs.roles.split(',').map(role => role.trim()).filter(Boolean)}),
});

const limitsAction = ({user, limits}) => action('Set quotas', 'user set', {
  title: ['Quotas of ', foreign(user)],
  help: 'A quota applies to all of the user’s connections together. An empty field or 0 means unlimited.',
  values: {user},
  fields: Object.entries(LIMITS).map(([name, label]) => field(name, label, {type: 'number', min: 0, value: limits[name]})),
  convert: inputs => ({
    limits: Object.fromEntries(Object.keys(LIMITS)
      .map(name => [name, Number(inputs[name])])
      .filter(([name, value]) => value !== (limits[name] ?? 0))),
  }),
});

const users = () => section('Users', list('user list', {
  empty: 'There are no users yet.',
  columns: [
    column('User', row => [foreign(row.user), !row.hasPassword && badge('certificate only')]),
    column('Roles', row => row.roles.join(', ')),
    column('Quotas', row => Object.entries(row.limits).map(([name, value]) => `${name} ${number(value)}`).join(', ') || 'none'),
    actions(row => [
      userAction('Change', row),
      limitsAction(row),
      action('Remove', 'user remove', {values: {user: row.user}, destroys: true}),
    ]),
  ],
}), userAction('Add user'));

const roles = () => section('Roles', list('role list', {
  columns: [
    column('Role', row => [foreign(row.role), row.builtIn && badge('built in')]),
    column('Bound groups', ({bindings = []}) => bindings.map(group => h('div', null, foreign(group)))),
    figure('Rules', 'rules'),
    actions(({role, builtIn, bindings = []}) => [
      bindings.length > 0 && action('Unbind', 'role unbind', {
        title: ['Unbind a group from ', foreign(role)],
        help: 'Its members lose the role, on open connections too.',
        values: {role},
        fields: [field('group', 'Group', {options: bindings})],
      }),
      !IMPLICIT_ROLES.includes(role) && action('Bind', 'role bind', {
        title: ['Bind a group to ', foreign(role)],
        help: 'All members of the LDAP or OIDC group get this role.',
        values: {role},
        fields: [field('group', 'Group (ldap:DN, oidc:GROUP or ca:SUBJECT)', {required: true, placeholder: 'oidc:mq-admins'})],
      }),
      !builtIn && action('Remove', 'role remove', {values: {role}, destroys: true}),
      action('Grant', 'permission grant', {
        title: ['Grant to ', foreign(role)],
        help: 'In a pattern, * stands for one word, # for the rest, and ${user} for the name of the user.',
        values: {role},
        fields: [
          field('permissions', `Permissions (${PERMISSIONS.join(', ')})`, {required: true, placeholder: 'send,consume'}),
          field('pattern', 'Destination pattern', {required: true, placeholder: 'orders.#'}),
        ],
      }),
    ]),
  ],
}), action('Add role', 'role add', {fields: [field('role', 'Name', {required: true})]}));

const permissions = () => section('Permissions', list('permission list', {
  empty: 'No permissions are granted, so all client requests are denied.',
  columns: [
    column('Role', 'role'),
    column('Permissions', row => row.permissions.replaceAll(',', ', ')),
    column('Destination pattern', row => code(row.pattern)),
    actions(row => action('Revoke', 'permission revoke',
      {values: row, help: `Role ${row.role} loses ${row.permissions} on ${row.pattern}, on open connections too.`})),
  ],
}));

export function Security({values: {user, group, permission, destination, loopback}}) {
  return [
    heading('Security'),
    section('Test authorization', [
      filters('Test',
        ['user', 'User', {required: true}],
        ['group', 'Group of an external user', {placeholder: 'ldap:DN, oidc:GROUP or ca:SUBJECT'}],
        ['permission', 'Permission', {options: PERMISSIONS}],
        ['destination', 'Destination', {required: true, placeholder: 'orders.eu'}],
        ['loopback', 'From', {options: [['', 'A remote host'], ['true', 'Loopback']]}]),
      user && h(Verdict, {user, group, permission, destination, loopback}),
    ]),
    users(),
    permissions(),
    roles(),
  ];
}

export function Audit({values: {search, shard}}) {
  const shards = useAnswer('overview', {}, false).answer?.shards;
  const [leader, choice] = useBrokerChoice('Each broker has its own audit log. Changes and message access are recorded by the leader at the time.');
  return [heading('Audit log'), h('section', null,
    !shard && choice,
    filters('Filter',
      ['search', 'Event contains', {placeholder: 'a user, an action or a destination'}],
      shards && ['shard', 'Shard', {options: [['', 'This shard'], ...shards.map(name => [name, `${name} (leader)`])]}]),
    list('audit', {
      values: {search, leader, shard},
      live: false,
      empty: 'No event matches.',
      columns: [
        {...column('Time', event => time(event.time)), kind: 'whole'},
        {...column('User', event => [foreign(event.user || 'anonymous'), event.source && badge(event.source), note(`${event.address} · ${event.via}`)]), kind: 'whole'},
        {...column('Action', event => event.action), kind: 'whole'},
        column('Result', ({result}) => badge(result, result === 'ok' ? 'ok' : 'critical')),
        {...column('Detail', ({target, detail}) => detail.includes(target) ? detail && foreign(detail) : [foreign(target), note(foreign(detail))]), kind: 'wide'},
        figure('Count', event => event.count > 0 && number(event.count)),
      ],
    }))];
}
