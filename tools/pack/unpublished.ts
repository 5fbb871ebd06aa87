/** Removes the paragraphs of a manual that are true only until a release is published. */
export function withoutUnpublished(markdown: string): string {
  return markdown.replaceAll(/<!-- unpublished -->[\s\S]*?<!-- end unpublished -->\n/g, '');
}
