/**
 * Fills the code blocks of a document from files, so that readers copy only code that tests run.
 *
 * ```
 * <!-- code examples/recipes/jest/orders.test.js -->
 * (replaced by the file, with its name)
 * <!-- end code -->
 * ```
 *
 * `FILE#NAME` takes only the lines between `// #region NAME` and `// #endregion`.
 */
import { readFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';

const PLACE = /(<!-- code ([^\s#]+)(?:#(\S+))? -->\n)[\s\S]*?(<!-- end code -->)/g;

/** @throws Error if a file or region does not exist. */
export function renderCode(root: string, document: string): string {
  return document.replaceAll(PLACE, (_all, begin: string, path: string, region: string | undefined, end: string) => {
    const code = readFileSync(join(root, path), 'utf8').trimEnd();
    const title = region === undefined ? `\`${basename(path)}\`:\n\n` : '';
    const shown = region === undefined ? code : excerpt(code, region);
    return `${begin}${title}\`\`\`${extname(path).slice(1)}\n${shown}\n\`\`\`\n${end}`;
  });
}

/** Returns the lines of a region without their common indentation. */
function excerpt(code: string, region: string): string {
  const found = new RegExp(`^( *)// #region ${region}\\n([\\s\\S]*?)\\n *// #endregion$`, 'm').exec(code);
  if (found === null) throw new Error(`there is no region ${region}`);
  const [, indentation = '', lines = ''] = found;
  return lines.replaceAll(new RegExp(`^${indentation}`, 'gm'), '');
}

/**
 * Returns the document.
 *
 * @throws Error if it has a code block in JavaScript or TypeScript that does not come from a file.
 */
export function withoutOtherCode(document: string): string {
  if (/```[jt]s/.test(document.replaceAll(PLACE, ''))) throw new Error('a code block does not come from a file');
  return document;
}
