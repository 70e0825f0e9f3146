// Package compose loads a Compose project with compose-go, replaces or refuses what a test must not grant, and converts the rest
// to a [project.Project]. It starts nothing, and reads no file outside the project's repository.
//
// Each file is limited by packages inputfile and yamlfile, and the whole project by the constants in budget.go and include.go. These limits
// do not bound the time to load a project, which grows exponentially if dozens of services each depend on all earlier ones.
//
// # From a file to a test
//
//  1. This package loads the files.
//  2. Package serviceimage finds, pulls or builds the image of each service.
//  3. Package inspect starts the project once, and chooses the members and where clients connect. Package detect finds
//     the protocol of each port for it.
//  4. Package targets/program turns the result into a target. For an application, package starterplan writes a first
//     plan.
//  5. During a run, package checks evaluates the plan's queries and commands in the services.
package compose
