// The rules for the JavaScript of the repository; see JavaScriptTest. A script names what it shares with others in comments.
'use strict';

const BROWSER = [
  'AbortController', 'AbortSignal', 'Blob', 'Event', 'ResizeObserver', 'TextEncoder', 'URL', 'URLSearchParams', 'addEventListener', 'atob',
  'btoa', 'clearTimeout', 'confirm', 'document', 'fetch', 'history', 'location', 'setInterval', 'setTimeout',
];

const RULES = [
  'array-callback-return', 'constructor-super', 'eqeqeq', 'no-cond-assign', 'no-const-assign', 'no-constant-binary-expression',
  'no-constant-condition', 'no-dupe-class-members', 'no-dupe-else-if', 'no-dupe-keys', 'no-empty', 'no-eval', 'no-fallthrough',
  'no-func-assign', 'no-global-assign', 'no-implied-eval', 'no-invalid-regexp', 'no-loss-of-precision', 'no-new-func', 'no-redeclare',
  'no-script-url', 'no-self-assign', 'no-self-compare', 'no-this-before-super', 'no-undef', 'no-unreachable', 'no-unsafe-finally',
  'no-unsafe-negation', 'no-unsafe-optional-chaining', 'no-unused-private-class-members', 'no-unused-vars', 'no-useless-escape', 'no-var',
  'prefer-const', 'use-isnan', 'valid-typeof',
];

module.exports = [
  {ignores: ['**/target/', '**/data/']},
  {
    languageOptions: {sourceType: 'script', globals: Object.fromEntries(BROWSER.map(name => [name, 'readonly']))},
    rules: {
      ...Object.fromEntries(RULES.map(rule => [rule, 'error'])),
      strict: ['error', 'global'],
      'no-restricted-properties': [
        'error',
        ...['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map(property => ({property, message: 'Values stay text: use textContent.'})),
      ],
    },
  },
  {files: ['**/eslint.config.js'], languageOptions: {sourceType: 'commonjs'}},
];
