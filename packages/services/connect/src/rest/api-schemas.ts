/** The schemas of the REST API's request and response bodies. */
import { ANY_OBJECT, COUNT, describedAs, INTEGER, mapOf, maybe, titled, tolerantObject } from '@skarab/http/api';
import * as v from 'valibot';

const STRINGS = v.array(v.string());
const NULLABLE_STRING = v.nullable(v.string());
const CONFIG = v.record(v.string(), v.string());
const TASK_ID = v.object({ connector: v.string(), task: COUNT });
const STATE = {
  state: v.string(),
  worker_id: v.string(),
  trace: v.optional(v.string()),
  version: v.optional(v.string()),
};

/** A boolean query parameter. As on the JVM, anything but `true` counts as false. */
export const flag = (fallback: boolean) =>
  describedAs(
    v.optional(v.boolean(), fallback),
    v.pipe(
      v.optional(v.string(), String(fallback)),
      v.transform((text) => text.toLowerCase() === 'true'),
    ),
  );

export const GIVEN_CONFIG = mapOf(NULLABLE_STRING);
export const NEW_CONNECTOR = tolerantObject({
  name: maybe(v.string()),
  config: GIVEN_CONFIG,
  initial_state: maybe(v.pipe(v.string(), v.toUpperCase(), v.picklist(['RUNNING', 'PAUSED', 'STOPPED']))),
});

const isPrimitive = (value: unknown): boolean => value === null || typeof value !== 'object';
const OFFSET_PART = v.pipe(
  v.nullish(ANY_OBJECT, null),
  v.check((fields) => Object.values(fields ?? {}).every(isPrimitive), 'may only contain primitive types as values'),
);
export const OFFSETS = tolerantObject({
  offsets: maybe(v.array(tolerantObject({ partition: OFFSET_PART, offset: OFFSET_PART }))),
});

export const CONNECTOR = titled(
  'Connector',
  v.object({ name: v.string(), config: CONFIG, tasks: v.array(TASK_ID), type: v.string() }),
);
export const CONNECTOR_CONFIG = CONFIG;
export const TASKS = v.array(v.object({ id: TASK_ID, config: CONFIG }));
export const TASK_STATUS = titled('TaskStatus', v.object({ id: COUNT, ...STATE }));
export const STATUS = titled(
  'ConnectorStatus',
  v.object({ name: v.string(), connector: v.object(STATE), tasks: v.array(TASK_STATUS), type: v.string() }),
);
export const CONNECTORS = v.union([
  STRINGS,
  v.record(v.string(), v.object({ status: v.optional(STATUS), info: v.optional(CONNECTOR) })),
]);
export const TOPICS = v.record(v.string(), v.object({ topics: STRINGS }));
export const MESSAGE = v.object({ message: v.string() });
export const ERROR = v.object({ error_code: COUNT, message: v.string() });
export const LOGGER = titled('Logger', v.object({ level: v.string(), last_modified: v.nullable(INTEGER) }));

export const DEFINITION = titled(
  'SettingDefinition',
  v.object({
    name: v.string(),
    type: v.string(),
    required: v.boolean(),
    default_value: NULLABLE_STRING,
    importance: v.string(),
    documentation: v.string(),
    group: NULLABLE_STRING,
    order_in_group: INTEGER,
    width: v.string(),
    display_name: v.string(),
    dependents: STRINGS,
  }),
);
const VALUE = v.object({
  name: v.string(),
  value: NULLABLE_STRING,
  recommended_values: STRINGS,
  errors: STRINGS,
  visible: v.boolean(),
});
export const VALIDATION = v.object({
  name: v.string(),
  error_count: COUNT,
  groups: STRINGS,
  configs: v.array(v.object({ definition: v.nullable(DEFINITION), value: VALUE })),
});
