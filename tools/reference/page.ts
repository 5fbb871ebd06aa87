/** Renders the API of a library as a page of Markdown. Pure. */
import { docstringOf } from './docstrings.ts';
import type { Declaration } from './public-api.ts';

export function renderPage(library: string, api: readonly Declaration[]): string {
  const namesOf = (isExported: boolean): string[] =>
    [...new Set(api.filter((one) => one.isExported === isExported).map(({ name }) => name))].sort(byName);
  const exported = namesOf(true);
  const parts = namesOf(false);

  // Headings that differ only in case get numbered anchors.
  const names = [...exported, ...parts];
  const link = (name: string): string => {
    const index = names.filter((other) => other.toLowerCase() === name.toLowerCase()).indexOf(name);
    return `[${name}](#${name.toLowerCase().replaceAll('$', '')}${index > 0 ? `-${index}` : ''})`;
  };

  const section = (name: string): string[] => {
    const declarations = api.filter((one) => one.name === name);
    const code = declarations.flatMap((one) => [one, ...one.members]).map(({ signature }) => signature);
    const used = new Set(code.join(' ').match(/\b[A-Z][\w$]*/g));
    const links = names.filter((other) => other !== name && used.has(other)).map(link);
    const seeAlso = links.length === 0 ? [] : [`See also ${links.join(', ')}.`];
    return [`### ${name}`, ...declarations.flatMap((one) => renderDeclaration(api, one)), ...seeAlso];
  };

  const blocks = [
    `# API of ${library}`,
    '`npm run docs` generates this page from the declarations in the published package.',
    exported.map(link).join(',\n'),
    '## Exports',
    ...exported.flatMap(section),
    ...(parts.length === 0
      ? []
      : ['## Parts of exports', 'These names cannot be imported.', ...parts.flatMap(section)]),
  ];
  return `${blocks.filter((block) => block !== '').join('\n\n')}\n`;
}

const byName = (a: string, b: string): number => a.localeCompare(b, 'en');

function renderDeclaration(api: readonly Declaration[], declaration: Declaration): string[] {
  const members = declaration.members.map((member) => {
    const text = renderDocstring(docstringOf(api, declaration, member)).replaceAll(/\n(?=.)/g, '\n  ');
    const code = member.signature.includes('`') ? `\`\` ${member.signature} \`\`` : `\`${member.signature}\``;
    return text === '' ? `- ${code}` : `- ${code}: ${text}`;
  });
  return [codeBlock(declaration.signature), renderDocstring(declaration.docstring), members.join('\n')];
}

function renderDocstring(docstring: string): string {
  const [text, ...examples] = docstring.split(/\s*@example\s/);
  const prose = text!.replaceAll(/^@throws (.*?)\.?(?=\n@|\n\n|$(?!\n))/gms, 'Throws $1.');
  return [prose, ...examples.map(codeBlock)].join('\n\n');
}

const codeBlock = (code: string): string => `\`\`\`ts\n${code}\n\`\`\``;
