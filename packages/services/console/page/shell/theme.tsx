const KEY = 'skarab-theme';
const THEMES = { system: 'System theme', light: 'Light theme', dark: 'Dark theme' };

/** Applies and stores the chosen theme. Without an argument, it applies the stored one. */
export function applyTheme(choice?: string): void {
  const { dataset } = document.documentElement;
  dataset['theme'] = choice ?? 'system';
  try {
    if (choice === undefined) dataset['theme'] = localStorage.getItem(KEY) ?? 'system';
    else localStorage.setItem(KEY, choice);
  } catch {
    // If the browser forbids local storage, the choice only lasts until the page is closed.
  }
}

export const ThemeSwitch = () => (
  <select
    aria-label="Theme"
    value={document.documentElement.dataset['theme']}
    onChange={({ currentTarget }) => applyTheme(currentTarget.value)}
  >
    {Object.entries(THEMES).map(([value, text]) => (
      <option key={value} value={value}>
        {text}
      </option>
    ))}
  </select>
);
