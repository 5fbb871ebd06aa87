/** A row of `GET C/subjects`, which returns a `Page`. */
export interface SubjectRow {
  readonly subject: string;
  readonly schemaType: string;
  readonly latestVersion: number;
}

/** The response of `GET C/subjects/SUBJECT`. */
export interface SubjectDetails {
  readonly subject: string;
  readonly compatibility: string;
  readonly versions: readonly number[];
}

/**
 * The body of `POST C/subjects/SUBJECT/compatibility`, which returns a `CompatibilityResult`.
 * `POST C/subjects/SUBJECT/versions` registers it, and returns a `SchemaVersion`. With a further field `after`, that
 * fails unless the subject's latest version has this number, or unless the subject is new and it is 0.
 */
export interface NewSchema {
  readonly schemaType: string;
  readonly schema: string;
  readonly references?: readonly ({ readonly name: string } & SchemaUse)[] | undefined;
}

export interface CompatibilityResult {
  readonly isCompatible: boolean;
  readonly messages: readonly string[];
}

/** The response of `GET C/subjects/SUBJECT/versions/VERSION`. */
export interface SchemaVersion extends NewSchema {
  readonly version: number;
  readonly id: number;
}

/** The response of `GET C/links`, whose query names one `topic`, `group` or `subject`. Null means unknown. */
export interface Links {
  readonly topics?: readonly string[] | undefined;
  readonly subjects?: readonly string[] | null | undefined;
  readonly connectors?: readonly string[] | null | undefined;
}

/** A version that has a schema ID. `GET C/schema-ids/ID` returns `{ uses: SchemaUse[] }`. */
export interface SchemaUse {
  readonly subject: string;
  readonly version: number;
}

/** A row of `GET C/connectors`, which returns a `Page`. */
export interface ConnectorRow {
  readonly name: string;
  readonly type: string;
  readonly state: string;
  readonly workerId: string;
  readonly trace: string | undefined;
  readonly tasks: readonly TaskRow[];
}

export interface TaskRow {
  readonly id: number;
  readonly state: string;
  readonly workerId: string;
  readonly trace: string | undefined;
}

/**
 * The response of `GET C/connectors/NAME`. `POST` takes `{ config }` and creates the connector, and `DELETE` deletes
 * it. `PUT` takes `{ config, former? }` and creates or updates it, unless its configuration differs from `former`.
 *
 * In `POST C/connectors/NAME/ACTION`, the action is `pause`, `resume`, `stop`, `restart` for the failed instances,
 * `restart-all`, or `tasks/ID/restart`. `GET C/connectors/NAME/offsets` returns `{ offsets: ConnectorOffset[] }`.
 */
export interface ConnectorDetails extends ConnectorRow {
  /**
   * The connector configuration, with `[hidden]` in place of secrets. Sending that value back in a `PUT` keeps the
   * secret unchanged.
   */
  readonly config: Readonly<Record<string, string>>;
  /** The topics that it is configured for or has used, including its DLQ. */
  readonly topics: readonly string[];
  /** The consumer group of a sink. */
  readonly group: string | undefined;
}

/** Both parts are JSON, whose fields depend on the connector. */
export interface ConnectorOffset {
  readonly partition: string;
  readonly offset: string;
}

/** A connector plugin. `GET C/connector-plugins` returns `{ plugins: Plugin[] }`. */
export interface Plugin {
  readonly class: string;
  readonly type: string;
}

/**
 * One setting of a plugin. `GET C/connector-plugins/CLASS` returns `{ settings: PluginSetting[] }`.
 * `POST C/connector-validation` returns the same for `{ config }`, with `errors` filled in.
 */
export interface PluginSetting {
  readonly name: string;
  /** Kafka's configuration type, such as STRING, INT, BOOLEAN, LIST or PASSWORD. */
  readonly type: string;
  readonly isRequired: boolean;
  readonly defaultValue: string | null;
  readonly importance: string;
  readonly group: string | null;
  readonly documentation: string;
  readonly choices: readonly string[];
  readonly errors: readonly string[];
}

/**
 * The response of `GET C/rebalance/proposal`. The status 202 means that it is still being computed, so poll again.
 * `POST C/rebalance` starts a rebalance, and `DELETE` stops it.
 */
export interface RebalanceProposal {
  /** Pass it as `proposal` to execute exactly these moves. Undefined with Cruise Control, which computes new ones. */
  readonly id?: string | undefined;
  readonly replicaMoves: number;
  readonly leaderMoves: number;
  readonly bytesToMove: number;
  /** The topics with moves, those with the most first. */
  readonly topics: readonly string[];
  /** What the moves and the scores leave out, such as brokers that are down and partitions that cannot move. */
  readonly warnings: readonly string[];
  /** Cruise Control's balancedness score, from 0 to 100. */
  readonly balance: BeforeAndAfter;
  readonly goals: readonly { readonly name: string; readonly status: string }[];
  readonly brokers: readonly {
    readonly id: number;
    /** Set if the broker is not healthy. */
    readonly fault?: 'is down' | 'has a failed disk' | undefined;
    readonly diskBytes: BeforeAndAfter;
    readonly replicas: BeforeAndAfter;
    readonly leaders: BeforeAndAfter;
  }[];
}

export interface BeforeAndAfter {
  readonly before: number;
  readonly after: number;
}

/**
 * The response of `GET C/rebalance`. `DELETE` on that path stops the running execution, and fails with 409 if its query
 * has an `execution` that is not the ID of that one.
 */
export interface RebalanceProgress {
  readonly isRunning: boolean;
  readonly moves: number;
  readonly finishedMoves: number;
  readonly bytes: number;
  readonly movedBytes: number;
  /** The running execution, or else the latest one. Cruise Control reports only a running one. */
  readonly execution?: Execution | undefined;
}

/** A rebalance, or any other operation of the rebalancer, whoever has started it. */
export interface Execution {
  readonly id: string | undefined;
  readonly state: 'running' | 'stopping' | 'succeeded' | 'stopped' | 'failed';
  /** Such as `rebalance` or `remove-brokers`. Cruise Control does not report it. */
  readonly operation?: string | undefined;
  /** Why it was started, and by whom. */
  readonly origin: string | undefined;
  readonly startedMs?: number | undefined;
  readonly failedMoves?: number | undefined;
  /** The rebalancer's warnings, such as throttles that have stayed. */
  readonly notes: readonly string[];
}
