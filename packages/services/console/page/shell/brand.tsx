/**
 * The logo and product name. The icon's URL is read from the document, because the build puts a content hash into its
 * file name.
 */
export const Brand = () => (
  <span class="brand">
    <img src={document.querySelector<HTMLLinkElement>('link[rel=icon]')!.href} alt="" />
    Skarab
  </span>
);
