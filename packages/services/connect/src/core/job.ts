/** The unit of work that the group assigns to a worker: a connector, or one of its tasks. */
export interface Job {
  readonly connector: string;
  /** The task number, or `CONNECTOR` (-1) for the connector instance itself. */
  readonly task: number;
}

/** The task number that stands for the connector instance, as in the Connect group protocol. */
const CONNECTOR = -1;

export const connectorJob = (connector: string): Job => ({ connector, task: CONNECTOR });

export const isTask = ({ task }: Job): boolean => task !== CONNECTOR;

/** Returns a string that identifies the job, for use as a map key. */
export const keyOf = ({ connector, task }: Job): string => `${task} ${connector}`;

/** Parses a task ID such as `orders-0` into connector name and task number. Returns undefined if it is malformed. */
export function parseTask(name: string): Job | undefined {
  const [, connector, task] = /^(.*)-(\d{1,9})$/s.exec(name) ?? [];
  return connector === undefined ? undefined : { connector, task: Number(task) };
}

/** Returns the transactional ID of a source task. */
export const transactionalIdOf = (groupId: string, { connector, task }: Job): string =>
  `${groupId}-${connector}-${task}`;
