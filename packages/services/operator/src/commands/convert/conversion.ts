import type { YamlMap } from './yaml-map.ts';

/** One resource while it is converted to kafka.strimzi.io/v1. */
export interface Conversion {
  readonly resource: YamlMap;
  readonly spec: YamlMap;
  /**
   * Returns the matching resources of the same namespace: those of the same file if it has any, or else of the same
   * directory, or else of all files. Other directories may have alternatives, such as one for each environment.
   */
  findNearest(matches: (resource: YamlMap) => boolean): YamlMap[];
  /** Adds a resource after this one. */
  add(resource: YamlMap): void;
  /** Reports a change that needs nothing from the user. */
  changed(sentence: string): void;
  /** Reports what the user must decide before the resource is applied. */
  decide(sentence: string): void;
}

/** Removes fields that Strimzi has stopped reading. `paths` are below `spec`. */
export function removeObsolete({ spec, changed }: Conversion, paths: readonly string[]): void {
  for (const path of paths) if (spec.delete(path)) changed(`spec.${path} was removed, because it has no effect.`);
}
