package program

// Process describes a process of a node, as the operating system sees it.
type Process struct {
	Executable string   // absolute, without symbolic links
	Libraries  []string // the files that it has mapped as code
	Dir        string   // its working directory
	Args       []string // without the name of the program
}
