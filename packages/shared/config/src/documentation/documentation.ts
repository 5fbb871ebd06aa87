/**
 * One description of at most 140 characters per configuration, with its unit. Defaults and limits are in the
 * definitions.
 */
export type Documentation<Values> = Readonly<Record<keyof Values, string>>;
