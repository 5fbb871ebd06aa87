/**
 * The first statement of a published bundle. On an old version of Node, it reports the required version; otherwise
 * later code would fail. Pure.
 */

/** Returns the statement, in syntax that every Node can parse. `engines` has the form `>=22.15`. */
export function nodeGuard(name: string, engines: string): string {
  const [, major, minor] = /^>=(\d+)\.(\d+)$/.exec(engines) ?? [];
  if (major === undefined) throw new TypeError(`engines.node of ${name} must look like '>=22.15', not '${engines}'`);
  const isOld = `(function (v) { return v[0] < ${major} || (v[0] == ${major} && v[1] < ${minor}); })(process.versions.node.split('.'))`;
  return `if (${isOld}) throw new Error('${name} needs Node.js ${major}.${minor} or later; this is ' + process.version);`;
}
