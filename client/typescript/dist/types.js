"use strict";
// The values and options of the client's calls.
Object.defineProperty(exports, "__esModule", { value: true });
