// ESLint's recommended rules. Files among a module's resources run in a browser, and all others in Node.js.

import js from '@eslint/js';
import globals from 'globals';

const PAGES = ['**/resources/**'];

export default [
  js.configs.recommended,
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  { files: PAGES, languageOptions: { globals: globals.browser } },
  { ignores: PAGES, languageOptions: { globals: globals.node } },
];
