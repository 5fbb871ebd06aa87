/** Checks the anchors of links without the generator, which takes a minute to install and run. */

/** Returns the links of the site's pages whose anchor is not a heading of their target. */
export function deadAnchors(pages: ReadonlyMap<string, string>): string[] {
  const prose = [...pages].map(([path, text]) => ({ path, text: text.replaceAll(/^ *(```+|~~~+).*?^ *\1$/gms, '') }));
  const anchors = new Map(prose.map(({ path, text }) => [path, anchorsOf(text)]));
  return prose.flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?:\/([^)#]+))?#([^)]+)\)/g)].flatMap(([, target = path, anchor]) =>
      anchors.get(target)?.has(anchor!) ? [] : [`${path} has a link to ${target}#${anchor}`],
    ),
  );
}

/** Follows GitHub's rule, as the generator does. */
function anchorsOf(text: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading] of text.matchAll(/^#+ (.*)/gm)) {
    const slug = heading!
      .toLowerCase()
      .replaceAll(/\]\([^)]*\)|[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
    let anchor = slug;
    for (let repeats = 1; anchors.has(anchor); repeats++) anchor = `${slug}-${repeats}`;
    anchors.add(anchor);
  }
  return anchors;
}
