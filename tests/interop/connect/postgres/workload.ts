/** A table, and random statements for it. */
import type { Random } from '@skarab/base';
import type { Postgres } from '../../../harness/postgres/postgres.ts';

export const CREATE = `create sequence stamps; create table t (id int primary key, stamp int default nextval('stamps'), note text, large text);
  alter table t alter large set storage external; insert into t (id) select generate_series(1, 300)`;

/** Each statement gives the rows that it writes new stamps, so that no two changes are equal. */
function statementOf(random: Random): string {
  const id = random.int(500) + 1;
  const choices = [
    `insert into t (id, note) values (${id}, E'tab\\t${id}\\\\') on conflict (id) do update set stamp = default`,
    `insert into t (id) select generate_series(${id}, ${id + 10}) on conflict do nothing`,
    `update t set stamp = default, note = md5(stamp::text) where id between ${id} and ${id + 5}`,
    `update t set stamp = default, large = repeat('${id}', 2500) where id = ${id}`,
    `update t set stamp = default, large = null, id = ${id + 500} where id = ${id} and not exists (select from t where id = ${id + 500})`,
    `delete from t where id between ${id} and ${id + 3} or id = ${id + 500}`,
    `begin; delete from t where id = ${id}; savepoint s; delete from t; rollback to s; insert into t (id) values (${id}); commit`,
    'begin; update t set stamp = default; rollback',
  ];
  return choices[random.int(choices.length)]!;
}

export async function write(postgres: Postgres, random: Random, count: number): Promise<void> {
  await postgres.query(Array.from({ length: count }, () => statementOf(random)));
}
