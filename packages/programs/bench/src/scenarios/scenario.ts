/**
 * Defines scenarios: a load against a running server, or a lifecycle scenario, which starts and stops its own servers.
 */
import type { LineProcess } from '../process/line-process.ts';
import type { Measurement } from '../report/metrics.ts';
import type { ScenarioInfo } from '../report/report.ts';
import type { Server } from '../systems/server.ts';
import type { ServerKind } from '../systems/server-kind.ts';
import type { SystemUnderTest } from '../systems/system.ts';

/** The processes that generate load. They are started once and warmed up. */
export interface LoadProcesses {
  /** Uses the official Java clients. */
  readonly driver: LineProcess;
  /** Sends ready-made requests. */
  readonly raw: LineProcess;
}

/** Sizes, durations and numbers of runs. */
export interface RunSize {
  /** Duration of a run. */
  readonly seconds: number;
  /**
   * The maximum number of warm-up runs of a system. The warm-up ends earlier once the results have stopped improving.
   */
  readonly maxWarmups: number;
  /** Whether a newly started server is first warmed up for the `minWarmupSeconds` of its system. */
  readonly awaitsMinWarmup: boolean;
  /** Number of measured runs of a load scenario, unless its time is up earlier. */
  readonly rounds: number;
  /** The same for a lifecycle scenario. */
  readonly lifecycleRounds: number;
  /** Size of the topic that is filled for a scenario that only reads. */
  readonly fillBytes: number;
}

/** Input of one run of a load scenario. */
export interface Target {
  readonly server: Server;
  readonly topic: string;
  readonly loads: LoadProcesses;
  readonly seconds: number;
  readonly fillBytes: number;
}

interface Common extends ScenarioInfo {
  /** `--all` runs the `full` scenarios. The `extra` ones run only if `--scenario` names them. */
  readonly set: 'full' | 'extra';
  /** The scenario reads its records back, so it can't run on the null broker. */
  readonly needsStorage: boolean;
  /**
   * The scenarios of a series build on each other's server, and are published together. That server uses CPU time even
   * without load, so the systems do not alternate: each runs the whole series, and is then stopped.
   */
  readonly series?: string;
}

/** A load that runs repeatedly against a running server. */
export interface LoadScenario extends Common {
  readonly kind: 'load';
  readonly partitions: number;
  /** Default: one node. The replication factor is the number of nodes. */
  readonly server?: ServerKind;
  /** Fills or configures the topic, which all runs then share. If `fill` is undefined, every run has a new topic. */
  readonly fill?: (target: Target) => Promise<void>;
  /** Multiplies the duration of each run, for example because tail latency needs more samples. Default: 1. */
  readonly lengthFactor?: number;
  readonly run: (target: Target) => Promise<Measurement>;
  /** Returns why a completed run must not yield results. Such a run fails, but its server stays in use. */
  readonly findFault?: (measurement: Measurement) => string | undefined;
}

export interface LifecycleContext {
  readonly system: SystemUnderTest;
  readonly workDirectory: string;
  readonly loads: LoadProcesses;
  readonly runSize: RunSize;
}

/** A scenario that starts and stops its own servers. */
export interface LifecycleScenario extends Common {
  readonly kind: 'lifecycle';
  readonly run: (context: LifecycleContext) => Promise<Measurement>;
}

export type Scenario = LoadScenario | LifecycleScenario;
