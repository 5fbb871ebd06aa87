/** Splits text that arrives in pieces into lines, which end in \n, \r or \r\n. Source: java.io.BufferedReader. */
const LINE_END = /\r\n|\n|\r/;

export async function* splitLines(pieces: AsyncIterable<string>): AsyncGenerator<string, void, undefined> {
  let rest = '';
  for await (const piece of pieces) {
    const text = rest + piece;
    // Hold back a trailing \r, because the next piece may start with the line feed that belongs to it.
    const end = text.endsWith('\r') ? text.length - 1 : text.length;
    const lines = text.slice(0, end).split(LINE_END);
    rest = lines.pop()! + text.slice(end);
    yield* lines;
  }
  if (rest !== '') yield rest.replace(/\r$/, '');
}
