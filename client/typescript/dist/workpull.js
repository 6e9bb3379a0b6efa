"use strict";
// The public names of the package.
var __createBinding = (this && this.__createBinding) || (Object.create ? (function(o, m, k, k2) {
    if (k2 === undefined) k2 = k;
    var desc = Object.getOwnPropertyDescriptor(m, k);
    if (!desc || ("get" in desc ? !m.__esModule : desc.writable || desc.configurable)) {
      desc = { enumerable: true, get: function() { return m[k]; } };
    }
    Object.defineProperty(o, k2, desc);
}) : (function(o, m, k, k2) {
    if (k2 === undefined) k2 = k;
    o[k2] = m[k];
}));
var __setModuleDefault = (this && this.__setModuleDefault) || (Object.create ? (function(o, v) {
    Object.defineProperty(o, "default", { enumerable: true, value: v });
}) : function(o, v) {
    o["default"] = v;
});
var __importStar = (this && this.__importStar) || (function () {
    var ownKeys = function(o) {
        ownKeys = Object.getOwnPropertyNames || function (o) {
            var ar = [];
            for (var k in o) if (Object.prototype.hasOwnProperty.call(o, k)) ar[ar.length] = k;
            return ar;
        };
        return ownKeys(o);
    };
    return function (mod) {
        if (mod && mod.__esModule) return mod;
        var result = {};
        if (mod != null) for (var k = ownKeys(mod), i = 0; i < k.length; i++) if (k[i] !== "default") __createBinding(result, mod, k[i]);
        __setModuleDefault(result, mod);
        return result;
    };
})();
Object.defineProperty(exports, "__esModule", { value: true });
exports.serve = exports.outsideJob = exports.currentJob = exports.setProgress = exports.Unavailable = exports.Snooze = exports.Dead = exports.Broken = exports.unchecked = exports.defineKinds = exports.withBody = exports.byKind = exports.WorkpullError = exports.UnavailableError = exports.RefusedError = exports.IdTakenError = exports.BatchError = exports.batched = exports.Client = void 0;
const claim_1 = require("./claim");
const client = __importStar(require("./client"));
(0, claim_1.claimUnlessPlain)().catch(() => { }); // Deno can deny a client its variables
// `export { Client } from` would compile to a getter, which a user's test cannot replace with a mock.
exports.Client = client.Client;
var batched_1 = require("./batched");
Object.defineProperty(exports, "batched", { enumerable: true, get: function () { return batched_1.batched; } });
var errors_1 = require("./errors");
Object.defineProperty(exports, "BatchError", { enumerable: true, get: function () { return errors_1.BatchError; } });
Object.defineProperty(exports, "IdTakenError", { enumerable: true, get: function () { return errors_1.IdTakenError; } });
Object.defineProperty(exports, "RefusedError", { enumerable: true, get: function () { return errors_1.RefusedError; } });
Object.defineProperty(exports, "UnavailableError", { enumerable: true, get: function () { return errors_1.UnavailableError; } });
Object.defineProperty(exports, "WorkpullError", { enumerable: true, get: function () { return errors_1.WorkpullError; } });
var handler_1 = require("./handler");
Object.defineProperty(exports, "byKind", { enumerable: true, get: function () { return handler_1.byKind; } });
Object.defineProperty(exports, "withBody", { enumerable: true, get: function () { return handler_1.withBody; } });
var kinds_1 = require("./kinds");
Object.defineProperty(exports, "defineKinds", { enumerable: true, get: function () { return kinds_1.defineKinds; } });
Object.defineProperty(exports, "unchecked", { enumerable: true, get: function () { return kinds_1.unchecked; } });
var outcomes_1 = require("./outcomes");
Object.defineProperty(exports, "Broken", { enumerable: true, get: function () { return outcomes_1.Broken; } });
Object.defineProperty(exports, "Dead", { enumerable: true, get: function () { return outcomes_1.Dead; } });
Object.defineProperty(exports, "Snooze", { enumerable: true, get: function () { return outcomes_1.Snooze; } });
Object.defineProperty(exports, "Unavailable", { enumerable: true, get: function () { return outcomes_1.Unavailable; } });
var progress_1 = require("./progress");
Object.defineProperty(exports, "setProgress", { enumerable: true, get: function () { return progress_1.setProgress; } });
var run_1 = require("./run");
Object.defineProperty(exports, "currentJob", { enumerable: true, get: function () { return run_1.currentJob; } });
Object.defineProperty(exports, "outsideJob", { enumerable: true, get: function () { return run_1.outsideJob; } });
var serve_1 = require("./serve");
Object.defineProperty(exports, "serve", { enumerable: true, get: function () { return serve_1.serve; } });
