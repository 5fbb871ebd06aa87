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

/** The response of `GET C/subjects/SUBJECT/versions/VERSION`. */
export interface SchemaVersion {
  readonly version: number;
  readonly id: number;
  readonly schemaType: string;
  readonly schema: string;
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
 * The response of `GET C/connectors/NAME`. `PUT` takes `{ config }` and creates or updates the connector, and `DELETE`
 * deletes it. In `POST C/connectors/NAME/ACTION`, the action is `pause`, `resume`, `stop` or `restart`. `restart`
 * affects only the failed instances.
 */
export interface ConnectorDetails extends ConnectorRow {
  /**
   * The connector configuration, with `[hidden]` in place of secrets. Sending that value back in a `PUT` keeps the
   * secret unchanged.
   */
  readonly config: Readonly<Record<string, string>>;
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
  /** Cruise Control's balancedness score, from 0 to 100. */
  readonly balance: BeforeAndAfter;
  readonly goals: readonly { readonly name: string; readonly status: string }[];
  readonly brokers: readonly {
    readonly id: number;
    readonly diskBytes: BeforeAndAfter;
    readonly replicas: BeforeAndAfter;
    readonly leaders: BeforeAndAfter;
  }[];
}

export interface BeforeAndAfter {
  readonly before: number;
  readonly after: number;
}

/** The response of `GET C/rebalance`. */
export interface RebalanceProgress {
  readonly isRunning: boolean;
  readonly moves: number;
  readonly finishedMoves: number;
  readonly bytes: number;
  readonly movedBytes: number;
}
