-- Written by Prisma's schema engine 8.1.0-2.
-- CreateSchema
CREATE SCHEMA IF NOT EXISTS "public";

-- CreateEnum
CREATE TYPE "Priority" AS ENUM ('HIGH', 'NORMAL', 'LOW');

-- CreateTable
CREATE TABLE "workpull_outbox" (
    "id" TEXT NOT NULL,
    "body" JSONB NOT NULL,
    "priority" "Priority" NOT NULL DEFAULT 'NORMAL',
    "groupName" TEXT,
    "maxAttempts" INTEGER,
    "runAt" TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "createdAt" TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "relayError" TEXT,

    CONSTRAINT "workpull_outbox_pkey" PRIMARY KEY ("id")
);
