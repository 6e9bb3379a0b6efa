"use strict";
// What a handler sees of its job.
Object.defineProperty(exports, "__esModule", { value: true });
