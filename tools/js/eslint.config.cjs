// The Makefile sets NODE_PATH, because the packages are in the cache folder.
const js = require("@eslint/js");

module.exports = [
  js.configs.recommended,
  // tsc knows the browser's names, and reports the unknown ones.
  { rules: { "no-undef": "off" } },
];
